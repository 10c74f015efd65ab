package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.error.Failure;
import dev.incumbent.fence.jdbc.SqlWork;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.drivers.SqlStates;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A connection borrowed from a pool. {@link #close} returns it with no open transaction and its
 * original autocommit mode, or has the pool replace it.
 *
 * <p>A data source may hand out the connection of the caller's current transaction, as Spring's
 * {@code TransactionAwareDataSourceProxy} does. If the caller has written in that transaction, it
 * is neither committed nor rolled back here: the connection is rejected.
 */
public final class BorrowedConnection implements AutoCloseable {
  private static final Logger LOG = System.getLogger(BorrowedConnection.class.getName());

  private final Connection connection;
  private final boolean autocommitBefore;

  private List<String> undo = List.of();
  private boolean ended;
  private volatile boolean isTainted;
  private @Nullable WatchedConnection watched;

  private BorrowedConnection(Connection connection, boolean autocommitBefore) {
    this.connection = connection;
    this.autocommitBefore = autocommitBefore;
  }

  /**
   * Borrows a connection.
   *
   * @throws dev.incumbent.error.RejectedException if it is in a transaction that has written
   */
  public static BorrowedConnection of(
      DataSource dataSource, DialectSource dialects, boolean autocommit) throws SQLException {
    return of(dataSource.getConnection(), dialects, autocommit);
  }

  /** Wraps a connection that was just borrowed, and closes it if that fails. */
  static BorrowedConnection of(Connection connection, DialectSource dialects, boolean autocommit)
      throws SQLException {
    BorrowedConnection borrowed;
    try {
      borrowed = new BorrowedConnection(connection, connection.getAutoCommit());
      if (!borrowed.autocommitBefore) {
        requireNothingWritten(connection, dialects.of(connection));
      } else if (!autocommit) {
        var _ = dialects.of(connection); // Its first query would start the transaction.
      }
    } catch (SQLException | RuntimeException | Error e) {
      if (e instanceof SQLException error && SqlStates.isConnectionLost(error)) {
        DriverConnections.discard(connection);
      } else {
        connection.close();
      }
      throw e;
    }
    try {
      borrowed.begin(autocommit);
      return borrowed;
    } catch (SQLException | RuntimeException | Error e) {
      borrowed.close();
      throw e;
    }
  }

  /** Wraps a connection, and watches it for a failover until it is closed. */
  public static BorrowedConnection of(
      WatchedConnection watched, DialectSource dialects, boolean autocommit) throws SQLException {
    return of(watched, dialects, autocommit, _ -> true);
  }

  /**
   * @param first runs before any statement has started a transaction
   */
  public static BorrowedConnection of(
      WatchedConnection watched, DialectSource dialects, boolean autocommit, SqlWork<?> first)
      throws SQLException {
    Runnable release = watched::exit;
    watched.enterUntilClosed();
    try {
      BorrowedConnection borrowed = of(watched.connection(), dialects, autocommit);
      borrowed.watched = watched;
      release = borrowed::close;
      var _ = dialects.of(borrowed.connection);
      var _ = first.run(borrowed.connection);
      watched.identify();
      return borrowed;
    } catch (SQLException | RuntimeException | Error e) {
      release.run();
      throw e;
    }
  }

  public Connection connection() {
    return connection;
  }

  /** The identity of the primary that the connection leads to; empty if unknown. */
  public String server() {
    return watched == null ? "" : watched.server();
  }

  /** See {@link WatchedConnection#noteFailure}. */
  public void noteFailure(Throwable failure) {
    if (watched != null) {
      watched.noteFailure(failure);
    }
  }

  /** Discards the connection on close, so that a late cancellation cannot hit its next user. */
  public void discardAtClose() {
    isTainted = true;
  }

  /** Records a commit, so that {@link #close} skips the rollback. No transaction may follow. */
  public void hasCommitted() {
    ended = true;
  }

  /** Sets the statements to run before the connection is returned to the pool. */
  public void undoWith(List<String> statements) {
    undo = statements;
  }

  @Override
  public void close() {
    boolean isClean = false;
    try {
      if (!ended && !connection.getAutoCommit()) {
        UnnamedStatements.rollback(connection);
      }
      for (String statement : undo) {
        UnnamedStatements.execute(connection, statement);
      }
      if (connection.getAutoCommit() != autocommitBefore) {
        connection.setAutoCommit(autocommitBefore);
      }
      isClean = true;
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Discarding a connection instead of returning it to the pool", e);
    } finally {
      release(isClean);
    }
  }

  /** A pool's validation query may have started a transaction whose snapshot is too old. */
  private void begin(boolean autocommit) throws SQLException {
    if (!autocommitBefore) {
      UnnamedStatements.rollback(connection);
    }
    if (autocommitBefore != autocommit) {
      connection.setAutoCommit(autocommit);
    }
  }

  private static void requireNothingWritten(Connection connection, FenceDialect dialect)
      throws SQLException {
    if (dialect.hasWritten(connection)) {
      throw Failure.rejected(
              "connection of the fence's data source",
              "in a caller's transaction that has uncommitted writes",
              "a connection outside a transaction: call check(connection, writer) in that"
                  + " transaction, or give the fence a data source that does not join it")
          .toException();
    }
  }

  /** A connection that cannot roll back must not reach its next user with a transaction open. */
  private void release(boolean isClean) {
    try {
      if (isClean && !isTainted && !connection.isClosed()) {
        connection.close();
      } else {
        DriverConnections.discard(connection);
      }
    } catch (SQLException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "A connection could not be closed", e);
    } finally {
      if (watched != null) {
        watched.exit();
      }
    }
  }
}
