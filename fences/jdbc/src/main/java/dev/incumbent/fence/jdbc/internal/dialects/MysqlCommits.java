package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Recognizes the MySQL and MariaDB sessions that must get no {@code KILL}, because they are
 * committing. On a full disk, a commit waits in the middle of a write to the binary log. A killed
 * one abandons that write, which stops MySQL, and leaves MariaDB a log that no replica can read.
 * Terminating it would gain nothing, because every other commit waits behind it.
 *
 * <p>The check misses a commit that begins in the round trip before the {@code KILL}, and a
 * cancellation through ProxySQL, whose session ids are not the server's.
 */
public final class MysqlCommits {
  private static final String STATES =
      "('commit', 'writing to binlog', 'waiting for handler commit',"
          + " 'waiting for someone to free space', 'waiting for disk space')";

  /** Does not read {@code INFO}, for which MariaDB would create a temporary table on disk. */
  private static final String MARIADB =
      "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE LOWER(STATE) IN "
          + STATES
          + " AND ID = ";

  /** MySQL has no state for {@code XA PREPARE}. */
  private static final String MYSQL_OWN =
      "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE (LOWER(STATE) IN "
          + STATES
          + " OR INFO LIKE 'XA %') AND ID = ";

  private static final String MYSQL_ANY =
      "SELECT COUNT(*) FROM performance_schema.threads WHERE (LOWER(PROCESSLIST_STATE) IN "
          + STATES
          + " OR PROCESSLIST_INFO LIKE 'XA %') AND PROCESSLIST_ID = ";

  private static final int POLLS = 50;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private MysqlCommits() {}

  /**
   * Cancels the statement of a session of the connection's own user, unless it is committing for
   * half a second. A procedure may commit often, and must still be cancelled.
   *
   * @param isStillBorrowed false once the session may have another user
   */
  public static void cancelBetweenCommits(
      Connection connection, long session, boolean isMariadb, BooleanSupplier isStillBorrowed)
      throws SQLException {
    String query = isMariadb ? MARIADB : MYSQL_OWN;
    for (int i = 0; i < POLLS; i++) {
      if (!UnnamedStatements.isTrue(connection, query + session)) {
        if (isStillBorrowed.getAsBoolean()) {
          UnnamedStatements.execute(connection, "KILL QUERY " + session);
        }
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Works for any session, given the privileges that are needed to find a lock's holders. */
  static boolean isCommitting(Connection connection, long session, boolean isMariadb)
      throws SQLException {
    return UnnamedStatements.isTrue(connection, (isMariadb ? MARIADB : MYSQL_ANY) + session);
  }
}
