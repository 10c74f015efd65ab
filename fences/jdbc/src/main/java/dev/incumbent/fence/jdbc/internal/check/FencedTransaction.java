package dev.incumbent.fence.jdbc.internal.check;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.SqlWork;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.claims.FenceDatabase;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.FailoverWatch;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.CommitInDoubt;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleRule;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.LockedFence;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.TaskLock;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.internal.DsTransactions;
import dev.incumbent.fencing.internal.EarlyEnds;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Optional;

/** A transaction of one writer under one row of the fence, from the check to the commit. */
public final class FencedTransaction {
  private static final Logger LOG = System.getLogger(FencedTransaction.class.getName());
  private static final int LOOKS = 3;

  private final JdbcFenceConfig config;
  private final FenceDatabase database;
  private final DialectSource dialects;
  private final FenceRowCheck check;
  private final FencedWriter writer;

  /** A statement has failed, which can explain an early end as a rollback. */
  private boolean hasFailedStatement;

  public FencedTransaction(
      JdbcFenceConfig config, FenceDatabase database, FenceRowCheck check, FencedWriter writer) {
    this.config = config;
    this.database = database;
    this.dialects = database.dialects();
    this.check = check;
    this.writer = writer;
  }

  public <T> T run(SqlWork<T> work) throws SQLException {
    requireTimeLeft("nothing was written");
    try {
      FailoverWatch failover = database.failover();
      return run(new WatchedConnection(failover, failover.connect(config.writes())), work);
    } catch (SQLException e) {
      // The connection is back in its pool, so reading the fence row borrows another one.
      throw explained(e);
    }
  }

  private <T> T run(WatchedConnection watched, SqlWork<T> work) throws SQLException {
    try (BorrowedConnection borrowed =
        BorrowedConnection.of(watched, dialects, false, database.survey()::probe)) {
      watched.beginTransaction(writer);
      try {
        LockedFence held = check.hold(watched, writer, FenceDialect::hold, false);
        T result =
            work.run(GuardedConnection.around(watched.connection(), this::noteFailedStatement));
        // This transaction is the fence's own, so its commit must not be deferred.
        Connection own = watched.connection();
        boolean bypasses = DsTransactions.isActive() && PostgresDriver.isBehind(own);
        commit(watched, bypasses ? DriverConnections.physical(own) : own, held, own);
        borrowed.hasCommitted();
        return result;
      } catch (SQLException | RuntimeException e) {
        watched.noteFailure(e);
        throw e;
      } catch (VirtualMachineError e) {
        DriverProxy.abortIfBroken(watched.connection(), e);
        throw e;
      } finally {
        watched.endTransaction();
      }
    }
  }

  /**
   * Locks and checks the row as the first statement of the caller's transaction. A read-only
   * transaction only reads the row.
   *
   * @param mayBeReadOnly whether SQL text may have made it read-only without the driver's knowledge
   * @param isOneStatement see {@link FenceDialect#holdForOneStatement}
   */
  public LockedFence hold(
      WatchedConnection connection, boolean mayBeReadOnly, boolean isOneStatement)
      throws SQLException {
    return check.hold(
        connection,
        writer,
        (dialect, same, scope, grant, idle) ->
            isOneStatement && !mayBeReadOnly
                ? dialect.holdForOneStatement(same, scope, grant, idle)
                : dialect.holdOrRead(same, scope, grant, idle, mayBeReadOnly),
        mayBeReadOnly);
  }

  /** See {@link FenceRowCheck#holdForTask}. */
  public boolean holdForTask(Connection connection, TaskLock lock) throws SQLException {
    return check.holdForTask(connection, writer, lock);
  }

  /**
   * See {@link FenceDialect#tryCommitForTask}. Pgpool-II can commit on a standby although the check
   * has failed on the primary, and then ends the session.
   */
  public boolean tryCommitForTask(Connection connection, Wrapper caller) throws SQLException {
    return database.survey().isWithoutPgpool(connection)
        && dialects.of(connection).tryCommitForTask(connection, config.scope(), writer, caller);
  }

  /** The check of a streamed query, whose snapshot it starts. */
  public void checkWithoutLock(WatchedConnection connection) throws SQLException {
    var _ = check.hold(connection, writer, (it, same, scope, _, _) -> it.read(same, scope), false);
  }

  /**
   * Throws unless a plain read in this transaction sees the writer's claim (S-4). A locking read
   * can see the newest row while other queries still use an older snapshot.
   */
  public void requireClaimVisible(Connection connection) throws SQLException {
    if (read(connection)
        .filter(row -> row.state().findRejection(writer.identity()).isEmpty())
        .isEmpty()) {
      throw FenceRefusals.snapshotBeforeClaim(writer).toException();
    }
  }

  private Optional<FenceRecord> read(Connection connection) throws SQLException {
    return dialects.table(connection).read(connection, config.scope());
  }

  /** Commits, if the transaction that locked the row is still open and the lease has time left. */
  public void commit(WatchedConnection watched, LockedFence held, Wrapper caller)
      throws SQLException {
    commit(watched, watched.connection(), held, caller);
  }

  private void commit(
      WatchedConnection watched, Connection connection, LockedFence held, Wrapper caller)
      throws SQLException {
    requireTimeLeft("the transaction was rolled back");
    requireStillHeld(connection, held);
    if (!tryCommit(watched, connection, held, caller)) {
      throw endedEarly();
    }
  }

  /** Consumes the marker of {@code held}, so only a commit or another lock may follow. */
  public void requireStillHeld(Connection connection, LockedFence held) throws SQLException {
    if (!dialects.of(connection).isStillHeld(connection, held)) {
      throw endedEarly();
    }
  }

  /** Throws the refusal if the committed row is not the writer's; ends no transaction. */
  public void requireOwn(Connection connection, Exception cause) throws SQLException {
    check.requireOwn(readAfterError(connection), writer, Optional.of(cause));
  }

  private Optional<FenceRecord> readAfterError(Connection connection) throws SQLException {
    Optional<FenceRecord> row = read(connection);
    check.endIfStale(connection, row, writer);
    return row;
  }

  private boolean tryCommit(
      WatchedConnection watched, Connection connection, LockedFence held, Wrapper caller)
      throws SQLException {
    try {
      return dialects.of(connection).commit(connection, held, caller);
    } catch (CommitInDoubt e) {
      // A new primary does not know the outcome of a commit on the old one.
      if (watched.wasAborted()) {
        throw unknown(e.loss());
      }
      throw e;
    } catch (SQLException e) {
      if (SqlStates.surelyRolledBack(e) || wasRolledBack(watched.connection(), held, e)) {
        throw e;
      }
      throw unknown(e);
    }
  }

  /** A deferred trigger can fail a commit with any SQL state. */
  private boolean wasRolledBack(Connection connection, LockedFence held, SQLException error) {
    if (SqlStates.isConnectionLost(error)
        || SqlStates.COMPLETION_UNKNOWN.equals(error.getSQLState())) {
      return false;
    }
    try {
      UnnamedStatements.rollback(connection);
      return dialects.of(connection).wasRolledBack(connection, held.transaction());
    } catch (SQLException | RuntimeException e) {
      error.addSuppressed(e);
      return false;
    }
  }

  public IdleRule idleRule(Connection connection) throws SQLException {
    return database.survey().idleRule(connection);
  }

  private OutcomeUnknownException unknown(SQLException e) {
    return new OutcomeUnknownException(
        failure(
            FailureCode.OUTCOME_UNKNOWN,
            "the database did not confirm the commit: the transaction took effect once or"
                + " not at all ("
                + e.getMessage()
                + ")"),
        e);
  }

  /** Returns the error, or throws a more specific refusal if the fence row explains it. */
  public SQLException explained(SQLException error) {
    SQLException e = error instanceof CommitInDoubt doubt ? requireRolledBack(doubt) : error;
    if (SqlStates.isConnectionLost(e) || SqlStates.isRetryable(e)) {
      requireOwn(e);
    }
    if (SqlStates.isIdledTooLong(e)) {
      throw new LeadershipLostException(
          failure(
              FailureCode.LEADERSHIP_LOST,
              "the transaction was idle for longer than the lease that remained when it"
                  + " started, so the database rolled it back"),
          e);
    }
    return e;
  }

  /** Returns the driver's error if the commit definitely had no effect, and otherwise throws. */
  private SQLException requireRolledBack(CommitInDoubt doubt) {
    SqlWork<Optional<Boolean>> question =
        other -> Optional.of(dialects.of(other).wasRolledBack(other, doubt.transaction()));
    if (!ask(question, doubt.loss()).orElse(false)) {
      throw unknown(doubt.loss());
    }
    return doubt.loss();
  }

  /** Reads the row on another connection, if possible, and throws unless it is the writer's. */
  public void requireOwn(Exception cause) {
    ask(this::readAfterError, cause)
        .ifPresent(row -> check.requireOwn(Optional.of(row), writer, Optional.of(cause)));
  }

  /**
   * Retries, because a pool may hand out more dead connections after sessions were terminated. H2
   * also locks its catalog briefly while a table is created, which blocks even new connections.
   *
   * <p>Inside JTA this gets the failed connection again, so the driver's error stays unexplained. A
   * {@link JtaSuspension} would be worse: a failed connection counts against the pool until its
   * transaction ends, so after a restart of the database every borrower could wait for the others.
   */
  private <T> Optional<T> ask(SqlWork<Optional<T>> question, Exception reason) {
    for (int attempt = 1; ; attempt++) {
      try (BorrowedConnection borrowed = database.borrow(config.writes())) {
        return question.run(borrowed.connection());
      } catch (SQLException | RuntimeException e) {
        boolean mayPass =
            e instanceof SQLException error
                && (SqlStates.isConnectionLost(error) || SqlStates.isRetryable(error));
        if (attempt == LOOKS || !mayPass) {
          reason.addSuppressed(e);
          LOG.log(Level.DEBUG, "Could not query the database for the cause of an error", e);
          return Optional.empty();
        }
      }
    }
  }

  public void requireTimeLeft(String notDone) {
    writer.identity().requireMillisLeft(notDone);
  }

  public void noteFailedStatement() {
    hasFailedStatement = true;
  }

  public OutcomeUnknownException endedEarly() {
    if (!hasFailedStatement) {
      EarlyEnds.note(writer.grant());
    }
    return new OutcomeUnknownException(
        failure(
            FailureCode.OUTCOME_UNKNOWN,
            "the transaction ended before its commit, because of a COMMIT or ROLLBACK that"
                + " bypassed the fence, a statement that commits implicitly (such as DDL), or an"
                + " ignored deadlock. The statements before that point were either all committed or"
                + " all rolled back. Later statements ran without the fence's lock, and were rolled"
                + " back unless the work committed them too. A procedure that commits cannot be"
                + " fenced. "
                + FenceRefusals.OPT_OUT));
  }

  private Failure failure(FailureCode code, String what) {
    return new Failure(
        code,
        "fence scope '"
            + config.scope()
            + "' of "
            + writer.space()
            + ", token "
            + writer.token()
            + ": "
            + what,
        writer.token().toString(),
        "");
  }
}
