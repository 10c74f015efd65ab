package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Recognizes the MySQL and MariaDB sessions that must get no {@code KILL}, because they are
 * committing. On a full disk, a commit waits in the middle of a write to the binary log. A killed
 * one abandons that write, which stops MySQL, and leaves MariaDB a log that no replica can read.
 * Terminating it would gain nothing, because every other commit waits behind it.
 */
final class MysqlCommits {
  private static final String STATES =
      "('commit', 'writing to binlog', 'waiting for handler commit',"
          + " 'waiting for someone to free space', 'waiting for disk space')";

  /** Does not read {@code INFO}, for which MariaDB would create a temporary table on disk. */
  private static final String PROCESS_LIST =
      "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE LOWER(STATE) IN "
          + STATES
          + " AND ID = ";

  /** MySQL has no state for {@code XA PREPARE}. */
  private static final String THREADS =
      "SELECT COUNT(*) FROM performance_schema.threads WHERE (LOWER(PROCESSLIST_STATE) IN "
          + STATES
          + " OR PROCESSLIST_INFO LIKE 'XA PREPARE%') AND PROCESSLIST_ID = ";

  private MysqlCommits() {}

  /** For a session of the connection's own user, which needs no privilege. */
  static boolean isOwnCommitting(Connection connection, long session) throws SQLException {
    return UnnamedStatements.isTrue(connection, PROCESS_LIST + session);
  }

  /** For any session, with the privileges that find the holders of a lock. */
  static boolean isCommitting(Connection connection, long session, boolean isMariadb)
      throws SQLException {
    return UnnamedStatements.isTrue(connection, (isMariadb ? PROCESS_LIST : THREADS) + session);
  }
}
