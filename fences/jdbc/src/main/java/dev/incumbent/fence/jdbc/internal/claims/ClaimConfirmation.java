package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.HelperThreads;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Reads on the primary whether a claim is still a fence row's latest (L-11). It waits for no
 * writer.
 *
 * <p>One statement reads the row and the server's role, so that a proxy cannot take them from
 * different servers. It runs in a transaction, which most proxies send to the primary. It may take
 * half of the remaining lease, which leaves time to ask again on another connection.
 *
 * <p>A deposed primary still answers reads. On PostgreSQL the read therefore locks the row and
 * commits, which a primary cannot do once its synchronous standby has been promoted.
 */
public record ClaimConfirmation(FenceDatabase database, String scope, Claim claim) {
  private static final String READ =
      "SELECT " + FenceTable.COLUMNS + ", %s FROM {table} WHERE scope = ?";

  /** How long the connection outlives the timeout, so that it can still be cancelled. */
  private static final int CANCEL_MILLIS = 250;

  private static final String STANDBY =
      "the connection leads to a standby or a read-only server, which may lack a later claim";

  /** Uses the reserved connection if there is one, so that a busy pool does not cost the leader. */
  public boolean run() throws SQLException, InterruptedException {
    try (BorrowedConnection borrowed = database.borrowForChange()) {
      Connection connection = borrowed.connection();
      FenceDialect dialect = database.dialects().of(connection);
      if (!dialect.canFailOver()) {
        return read(connection, dialect);
      }
      int before = connection.getNetworkTimeout();
      long millis = WriterIdentity.of(claim).requireMillisLeft("the fence was not read") / 2 + 1;
      boolean commits = dialect.findConfirmingRead().isPresent();
      int graceMillis = commits ? CANCEL_MILLIS : 0;
      connection.setNetworkTimeout(Runnable::run, Math.toIntExact(millis + graceMillis));
      try {
        connection.setAutoCommit(false);
        boolean isLatest =
            commits ? readAndCommit(borrowed, dialect, millis) : read(connection, dialect);
        if (!commits) {
          UnnamedStatements.rollback(connection);
        }
        borrowed.hasCommitted();
        return isLatest;
      } finally {
        if (!connection.isClosed()) {
          connection.setNetworkTimeout(Runnable::run, before);
        }
      }
    }
  }

  private boolean read(Connection connection, FenceDialect dialect) throws SQLException {
    String sql = dialect.table().sql(READ.formatted(dialect.isPrimary()));
    try (PreparedStatement statement = UnnamedStatements.prepare(connection, sql)) {
      statement.setString(1, scope);
      try (ResultSet row = statement.executeQuery()) {
        boolean exists = row.next();
        if (exists ? !row.getBoolean(7) : dialect.isStandby(connection)) {
          throw new SQLException(STANDBY);
        }
        return exists && hasClaim(row);
      }
    }
  }

  /**
   * Only a cancellation ends a wait for the standby. Neither {@code statement_timeout} nor a closed
   * socket does, so each question would otherwise leave a session on the server.
   */
  private boolean readAndCommit(BorrowedConnection borrowed, FenceDialect dialect, long millis)
      throws SQLException {
    Connection connection = borrowed.connection();
    String sql = dialect.findConfirmingRead().orElseThrow();
    CountDownLatch ended = new CountDownLatch(1);
    long startNanos = System.nanoTime();
    try (PreparedStatement statement = UnnamedStatements.prepare(connection, sql)) {
      statement.setString(1, scope);
      Callable<?> timeout =
          () -> {
            if (!ended.await(millis, TimeUnit.MILLISECONDS)) {
              PostgresDriver.cancel(connection, statement);
            }
            return null;
          };
      // If the cancellation fails or has no thread, the network timeout still ends the call.
      var _ = HelperThreads.tryExecute(database.threads(), new FutureTask<>(timeout));
      statement.execute();
      dialect.requireDurable(statement);
      try (ResultSet row = statement.getResultSet()) {
        return row.next() && hasClaim(row);
      }
    } catch (SQLException e) {
      borrowed.noteFailure(e);
      throw SqlStates.isReadOnly(e) ? new SQLException(STANDBY, e.getSQLState(), e) : e;
    } finally {
      ended.countDown();
      if (System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(millis)) {
        borrowed.discardAtClose();
      }
    }
  }

  private boolean hasClaim(ResultSet row) throws SQLException {
    return FenceTable.record(row).state().findRejection(WriterIdentity.of(claim)).isEmpty();
  }
}
