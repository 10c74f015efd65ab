package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The work of one fenced transaction.
 *
 * <p>The connection belongs to the transaction. Calls that would end the transaction early fail
 * with {@code REJECTED}: {@code commit}, a full {@code rollback}, {@code setAutoCommit}, {@code
 * close}, {@code abort}, a change of isolation level, and commands such as {@code COMMIT}. If the
 * work bypasses this, for example through the driver's own connection, that is detected before the
 * commit and reported as {@code OUTCOME_UNKNOWN}. The work may use its own savepoints.
 *
 * <p>Threads: runs once, on the thread that called {@code transaction}.
 */
@FunctionalInterface
public interface SqlWork<T> {
  /**
   * Runs the work. Any exception rolls the transaction back.
   *
   * @throws SQLException on a database error, which is rethrown to the caller of {@code
   *     transaction}
   */
  T run(Connection connection) throws SQLException;
}
