package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.fence.jdbc.SqlWork;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A connection that the fence or jobs have borrowed from a pool. {@link #close} returns it with no
 * open transaction and its original settings, or has the pool replace it.
 *
 * <p>A data source may hand out the connection of the caller's current transaction, as Spring's
 * {@code TransactionAwareDataSourceProxy} does. If the caller has written in that transaction, it
 * is neither committed nor rolled back here: the connection is rejected.
 */
public final class BorrowedConnection implements AutoCloseable {
  private static final Logger LOG = System.getLogger(BorrowedConnection.class.getName());

  private final Connection connection;

  /** A leader's connection of a {@code FencedDataSource}, which ends broken sessions itself. */
  private final boolean isFenced;

  /** False while the connection's transaction may be the caller's. */
  private boolean isOwned;

  private boolean autocommitBefore;
  private boolean hasSetTimeout;
  private List<String> undo = List.of();
  private boolean ended;
  private volatile boolean isTainted;
  private @Nullable WatchedConnection watched;

  private BorrowedConnection(Connection connection, boolean isFenced) {
    this.connection = connection;
    this.isFenced = isFenced;
  }

  /**
   * Borrows a connection in autocommit mode.
   *
   * @param timeoutMillis the network timeout, unless the connection has its own; 0 for none
   * @throws dev.incumbent.error.RejectedException if it is in a transaction that has written
   */
  public static BorrowedConnection forStatements(
      DataSource source, DialectSource dialects, int timeoutMillis) throws SQLException {
    return open(take(source), dialects, true, timeoutMillis);
  }

  /**
   * Borrows a connection for a transaction of the calling thread's leadership. Call it only on a
   * thread that has no transaction: it cannot look for one, because a statement would be fenced.
   *
   * @param source a {@code FencedDataSource}
   */
  public static BorrowedConnection forTransaction(DataSource source, int timeoutMillis)
      throws SQLException {
    return open(take(source), null, false, timeoutMillis);
  }

  /** HikariCP starts a thread to open a connection, which fails in a shortage. */
  private static Connection take(DataSource source) throws SQLException {
    try {
      return source.getConnection();
    } catch (OutOfMemoryError e) {
      throw new SQLException("The pool could not provide a connection: " + e, "08001", e);
    }
  }

  /**
   * Wraps a connection that was just borrowed, and closes it if that fails.
   *
   * @param dialects null if the connection {@link #isFenced}
   */
  private static BorrowedConnection open(
      Connection connection,
      @Nullable DialectSource dialects,
      boolean autocommit,
      int timeoutMillis)
      throws SQLException {
    BorrowedConnection borrowed = new BorrowedConnection(connection, dialects == null);
    try {
      borrowed.begin(dialects, autocommit, timeoutMillis);
      return borrowed;
    } catch (SQLException | RuntimeException | Error e) {
      borrowed.isTainted = e instanceof SQLException error && SqlStates.isConnectionLost(error);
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
   * Wraps and watches a connection, after a first step on it.
   *
   * @param first runs before any statement has started a transaction
   */
  public static BorrowedConnection of(
      WatchedConnection watched, DialectSource dialects, boolean autocommit, SqlWork<?> first)
      throws SQLException {
    Runnable release = watched::exit;
    watched.enterUntilClosed();
    try {
      BorrowedConnection borrowed = open(watched.connection(), dialects, autocommit, 0);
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

  public void commit() throws SQLException {
    connection.commit();
    hasCommitted();
  }

  /** Records a commit, so that {@link #close} skips the rollback. No transaction may follow. */
  public void hasCommitted() {
    ended = true;
  }

  /** Sets the statements to run before the connection is returned to the pool. */
  public void undoWith(List<String> statements) {
    undo = statements;
  }

  /** Never throws: an error here must not make a committed transaction look failed. */
  @Override
  public void close() {
    boolean isClean = false;
    try {
      if (isOwned) {
        restore();
      }
      if (hasSetTimeout) {
        connection.setNetworkTimeout(Runnable::run, 0);
      }
      isClean = true;
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "A connection could not be reset", e);
    } finally {
      release(isClean);
    }
  }

  private void restore() throws SQLException {
    if (!ended && isFenced) {
      connection.rollback();
    } else if (!ended && !connection.getAutoCommit()) {
      UnnamedStatements.rollback(connection);
    }
    for (String statement : undo) {
      UnnamedStatements.execute(connection, statement);
    }
    if (connection.getAutoCommit() != autocommitBefore) {
      connection.setAutoCommit(autocommitBefore);
    }
  }

  private void begin(@Nullable DialectSource dialects, boolean autocommit, int timeoutMillis)
      throws SQLException {
    autocommitBefore = connection.getAutoCommit();
    if (timeoutMillis > 0 && connection.getNetworkTimeout() == 0) {
      connection.setNetworkTimeout(Runnable::run, timeoutMillis);
      hasSetTimeout = true;
    }
    if (dialects != null && !autocommitBefore && dialects.of(connection).hasWritten(connection)) {
      throw Failure.rejected(
              "connection of the data source",
              "in a caller's transaction that has uncommitted writes",
              "a connection outside a transaction: use a data source that does not join it. To"
                  + " fence that transaction, call check(connection, writer) in it")
          .toException();
    }
    if (dialects != null && !autocommit) {
      var _ = dialects.of(connection); // Its first query would start the transaction.
    }
    isOwned = true;
    if (!autocommitBefore && !isFenced) {
      // A pool's validation query may have started a transaction whose snapshot is too old.
      UnnamedStatements.rollback(connection);
    }
    if (autocommitBefore != autocommit) {
      connection.setAutoCommit(autocommit);
    }
  }

  /** A connection that cannot roll back must not reach its next user with a transaction open. */
  private void release(boolean isClean) {
    try {
      if (isFenced || (isClean && !isTainted && !connection.isClosed())) {
        connection.close();
      } else {
        DriverConnections.discard(connection);
      }
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "A connection could not be closed", e);
    } finally {
      if (watched != null) {
        watched.exit();
      }
    }
  }
}
