package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.claims.FenceChange.RowDecision;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.ClaimStart;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.RaiseOutcome;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The part of a claim or move that reads and raises the row, and may wait for its lock.
 *
 * <p>Threads: {@link #call} runs on a dedicated thread, so that the database cannot block the
 * caller past its deadline. The other methods are thread-safe.
 */
final class ChangeAttempt implements Callable<RowDecision> {
  private static final Logger LOG = System.getLogger(ChangeAttempt.class.getName());
  private static final long RETRY_PAUSE_MILLIS = 20;

  private final JdbcFenceConfig config;
  private final FenceDatabase database;
  private final FenceChange change;
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final AtomicBoolean isWaitEnded = new AtomicBoolean();
  private final ClaimTurn turn;

  private volatile boolean mayHaveRaised;
  private volatile OptionalInt raisingSession = OptionalInt.empty();
  private volatile @Nullable Statement underWay;
  private volatile String server = "";
  private @Nullable BorrowedConnection inUse;

  ChangeAttempt(JdbcFenceConfig config, FenceDatabase database, FenceChange change) {
    this.config = config;
    this.database = database;
    this.change = change;
    this.turn = database.newTurn();
  }

  /**
   * Returns the decision for the row, once the row durably reflects the change.
   *
   * @throws CancellationException if the attempt was cancelled
   */
  @Override
  public RowDecision call() throws SQLException, InterruptedException {
    try (turn) {
      do {
        try {
          RowDecision decision;
          try (BorrowedConnection borrowed = database.borrowForChange()) {
            decision = use(borrowed);
          }
          if (decision != null) {
            return decision;
          }
          turn.await();
        } catch (SQLException e) {
          requireWorthRetrying(e);
          LOG.log(Level.DEBUG, "Retrying the update of a fence row", e);
        }
      } while (!cancelled.await(RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    }
    throw new CancellationException();
  }

  /** Returns null if the row is locked, and it is not this claim's turn to wait for it. */
  private @Nullable RowDecision use(BorrowedConnection borrowed) throws SQLException {
    Connection connection = borrowed.connection();
    server = borrowed.server();
    setInUse(borrowed);
    try {
      FenceDialect dialect = database.dialects().of(connection);
      database.survey().runOnce(connection);
      if (change instanceof ClaimChange it
          && it.makesRow()
          && database.receipts.isClaimed(connection, dialect.table(), it.claim())) {
        return RowDecision.DONE;
      }
      if (raiseIfFree(connection, dialect)) {
        return RowDecision.CHANGE;
      }
      ClaimStart start = dialect.startClaim(connection, config.scope());
      borrowed.undoWith(start.undo());
      if (start.row().isEmpty() && makeRow(connection, dialect.table())) {
        if (raiseIfFree(connection, dialect)) {
          return RowDecision.CHANGE;
        }
        start = dialect.startClaim(connection, config.scope());
      }
      return change(connection, dialect, start);
    } catch (SQLException e) {
      borrowed.noteFailure(e);
      throw e;
    } finally {
      setInUse(null);
    }
  }

  private synchronized void setInUse(@Nullable BorrowedConnection borrowed) {
    inUse = borrowed;
  }

  /** Returns the connection for use by another thread. A network connection is not reused. */
  private synchronized Optional<Connection> seize() {
    if (inUse != null
        && database.dialects().known().filter(FenceDialect::canFailOver).isPresent()) {
      inUse.discardAtClose();
    }
    return Optional.ofNullable(inUse).map(BorrowedConnection::connection);
  }

  /** The server on which {@link #raisingSession} is valid. */
  String server() {
    return server;
  }

  /** The database session that is updating the row or waiting for its lock, if any. */
  OptionalInt raisingSession() {
    return raisingSession;
  }

  /** Whether an update of the row was sent that may have taken effect. */
  boolean mayHaveRaised() {
    return mayHaveRaised;
  }

  /** Cancels the running statement and stops retrying. Blocks on the database. */
  void cancel() {
    cancelled.countDown();
    endWait();
  }

  ClaimTurn turn() {
    return turn;
  }

  /** Cancels only the running statement. Blocks on the database. */
  void endWait() {
    isWaitEnded.set(true);
    Statement statement = underWay;
    if (statement != null) {
      seize().ifPresent(it -> database.failover().cancel(it, config.claims(), List.of(statement)));
    }
  }

  /** Aborts the connection without waiting for the database. */
  void abort() {
    cancelled.countDown();
    seize().ifPresent(DriverConnections::abort);
  }

  /** Creates the row if allowed. The commit of the claim that follows makes it durable. */
  private boolean makeRow(Connection connection, FenceTable table) throws SQLException {
    String prefix = database.survey().changePrefix();
    if (!change.makesRow()
        || !table.insertIfAllowed(connection, prefix, config.scope(), change.space())) {
      return false;
    }
    LOG.log(
        Level.DEBUG,
        () ->
            "The first claim of fence scope '%s' created its row, for %s"
                .formatted(config.scope(), change.space()));
    return true;
  }

  private @Nullable RowDecision change(
      Connection connection, FenceDialect dialect, ClaimStart start) throws SQLException {
    Optional<FenceRecord> row = start.row();
    while (cancelled.getCount() > 0) {
      RowDecision rule = change.decide(config.scope(), row);
      if (rule == RowDecision.DONE) {
        makeDurable(connection, dialect);
        return rule;
      }
      if (change instanceof ClaimChange
          && !turn.tryTake()
          && !mayHaveRaised
          && dialect.isLocked(connection, config.scope())) {
        return null;
      }
      String update = dialect.committing(change.statement());
      if (raise(connection, dialect, update, OptionalInt.of(start.session()))) {
        return rule;
      }
      row = dialect.table().read(connection, config.scope());
    }
    throw new CancellationException();
  }

  private void makeDurable(Connection connection, FenceDialect dialect) throws SQLException {
    mayHaveRaised = true;
    try (Statement statement = UnnamedStatements.create(connection)) {
      underWay = statement;
      if (change instanceof FenceCheckUp) {
        dialect.makeSetUpDurable(statement);
      } else {
        dialect.makeDurable(statement);
      }
    } finally {
      underWay = null;
    }
  }

  /** Skipped after a lost reply, because only a read can show the outcome of that update. */
  private boolean raiseIfFree(Connection connection, FenceDialect dialect) throws SQLException {
    Optional<String> update = dialect.raiseIfFree().filter(_ -> change instanceof ClaimChange);
    return update.isPresent()
        && !mayHaveRaised
        && cancelled.getCount() > 0
        && raise(connection, dialect, update.get(), OptionalInt.empty());
  }

  /** Returns false if no row was updated; the caller then reads the row to find out why. */
  private boolean raise(
      Connection connection, FenceDialect dialect, String template, OptionalInt session)
      throws SQLException {
    change.requireTime(change.remaining());
    String prefix = database.survey().changePrefix();
    String update = prefix + dialect.table().sql(template);
    try (PreparedStatement statement = UnnamedStatements.prepare(connection, update)) {
      change.bind(statement, config.scope());
      underWay = statement;
      raisingSession = session;
      mayHaveRaised = true;
      boolean hasRows = statement.execute();
      if (!prefix.isEmpty()) {
        hasRows = statement.getMoreResults();
      }
      boolean raised = hasRows ? hasRow(statement) : statement.getUpdateCount() == 1;
      if (raised) {
        dialect.requireDurable(statement);
      }
      mayHaveRaised = raised;
      return raised;
    } catch (SQLException e) {
      return hasRaised(dialect.afterFailure(e), e);
    } finally {
      raisingSession = OptionalInt.empty();
      underWay = null;
    }
  }

  private static boolean hasRow(Statement executed) throws SQLException {
    try (ResultSet rows = executed.getResultSet()) {
      return rows.next();
    }
  }

  private boolean hasRaised(RaiseOutcome raised, SQLException failure) throws SQLException {
    mayHaveRaised = raised != RaiseOutcome.NO;
    if (raised == RaiseOutcome.YES) {
      return true;
    }
    if (raised == RaiseOutcome.UNKNOWN || !SqlStates.isRetryable(failure)) {
      throw failure;
    }
    LOG.log(Level.DEBUG, "Retrying the update of a fence row", failure);
    return false;
  }

  private void requireWorthRetrying(SQLException e) throws SQLException {
    if (SqlStates.isNoSuchTable(e)) {
      throw FenceRefusals.missing(config.scope()).toException();
    }
    if (cancelled.getCount() == 0) {
      throw (CancellationException) new CancellationException().initCause(e);
    }
    if (!mayHaveRaised && !SqlStates.isRetryable(e) && !isWaitEnded.getAndSet(false)) {
      throw e;
    }
  }
}
