package dev.incumbent.fence.jdbc;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.ElectionRows.ElectionRow;
import dev.incumbent.fence.jdbc.FenceDialect.LockedFence;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The current transaction of a {@link FencedConnection}. The fence is checked before the first
 * statement that belongs to a leadership, and again at the commit (S-3). A transaction that was
 * already open at that statement is <em>adopted</em>: it is fenced from there to its end.
 *
 * <p>A transaction takes the lock once, and fails if it ends without the caller's knowledge, as in
 * a deadlock. An adopted one can have savepoints that are older than its lock. Releasing or rolling
 * back to one of those can remove the lock or its marker, so the fence is then checked again.
 *
 * <p>A transaction that fails or that the fence refuses is rolled back immediately. Until the
 * caller has rolled back too, every use repeats the refusal, so that a commit after an ignored
 * refusal cannot look like a success. That rollback always succeeds, because frameworks would
 * otherwise hide the refusal behind its error. JTA forbids a rollback through the connection and
 * bypasses this class when it commits, so a JTA transaction's session is ended instead.
 *
 * <p>Threads: not thread-safe.
 */
final class ConnectionTransaction {
  private static final Logger LOG = System.getLogger(FencedConnection.class.getName());

  /** The transaction's state with respect to the fence. */
  private enum State {
    /** No transaction is open, or it has not locked the fence rows yet. */
    UNLOCKED,
    /** The transaction holds the lock. */
    LOCKED,
    /** A savepoint older than the lock may have ended, so the fence must be checked again. */
    MUST_RECHECK,
    /** The transaction was rolled back, and the caller has not rolled back yet. */
    REFUSED,
    /** Like {@link #REFUSED}, but work was undone, and no failed commit has reported that yet. */
    REFUSED_WITH_LOST_WORK
  }

  /** What starts and ends the transaction. */
  private enum Demarcation {
    /** Calls of the JDBC API. */
    JDBC,
    /** A {@code BEGIN} statement in autocommit mode, which the driver does not know about. */
    BEGIN_COMMAND,
    /** This class, around a single data statement in autocommit mode. */
    ONE_STATEMENT
  }

  private final WatchedConnection watched;
  private final Connection target;
  private final ElectionRows rows;
  private final AuditedStatements audit;

  private State state = State.UNLOCKED;
  private Demarcation demarcation = Demarcation.JDBC;

  /** Stays set for the life of the connection. */
  private boolean mayBeReadOnly;

  /** The open transaction has run statements without the fence. */
  private boolean hasUnfencedWork;

  /** The leadership that the open transaction belongs to; kept while there is a refusal. */
  private @Nullable NestedWriters writer;

  /** The rows that the open transaction has locked or is trying to lock, outermost first. */
  private final List<ElectionRow> taken = new ArrayList<>();

  /** Present in the states {@code LOCKED} and {@code MUST_RECHECK}. */
  private @Nullable LockedFence held;

  /** The savepoints set after the lock: {@link Savepoint} objects, and names from SQL text. */
  private final Set<Object> newerSavepoints = new HashSet<>();

  /** Why the transaction was rolled back; present in the two {@code REFUSED} states. */
  private @Nullable Exception refusal;

  /** The session has ended, and the connection was closed. */
  private boolean gone;

  private volatile boolean closed;

  ConnectionTransaction(WatchedConnection watched, ElectionRows rows, AuditedStatements audit) {
    this.watched = watched;
    this.target = watched.connection();
    this.rows = rows;
    this.audit = audit;
  }

  /** The leadership that the open transaction belongs to; null if there is none. */
  @Nullable NestedWriters writer() {
    return writer;
  }

  /** Records a command that may have made the transaction read-only, unknown to the driver. */
  void mayBeReadOnly() {
    mayBeReadOnly = true;
  }

  /** Records a statement that is about to run without the fence. */
  void noteUnfenced(String sql) throws SQLException {
    if (SqlCommands.endsTransaction(sql)) {
      if (SqlCommands.commits(sql)) {
        audit.committed(false);
      }
      reset();
    } else if (!target.getAutoCommit()) {
      hasUnfencedWork = true;
    } else if (SqlCommands.onlyBeginsTransaction(sql)) {
      demarcation = Demarcation.BEGIN_COMMAND;
    }
  }

  /** Reports executed statements to the open audits, if there are any. */
  void audit(List<String> commands) {
    if (!audit.isOn()) {
      return;
    }
    commands.forEach(audit::add);
    try {
      if (writer == null
          && ((target.getAutoCommit() && !isBegunByCommand())
              || commands.stream().anyMatch(rows.dialect(target)::commitsImplicitly))) {
        audit.committed(false);
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The audit judges these statements when their connection closes", e);
    }
  }

  /**
   * Prepares the transaction for work: returns once it has locked the rows of {@code worker}.
   *
   * @param worker null for work that is not fenced
   */
  void enter(@Nullable NestedWriters worker) throws Exception {
    if (worker == null) {
      noteUnfenced("");
      return;
    }
    requireWhole();
    if (writer != null) {
      writer.requireCovers(worker);
    }
    LockedFence unused = lock(writer == null ? worker : writer);
  }

  private LockedFence lock(NestedWriters worker) throws Exception {
    if (held != null && state == State.LOCKED) {
      return held;
    }
    writer = worker;
    watched.beginTransaction(worker.combined());
    boolean adopts = taken.isEmpty() && hasUnfencedWork;
    try {
      while (taken.size() < worker.all().size()) {
        taken.add(rows.take(target, worker.all().get(taken.size())));
      }
      for (ElectionRow outer : taken.subList(0, taken.size() - 1)) {
        LockedFence unused = hold(outer.fence(), adopts);
      }
      LockedFence lock = hold(innermost(), adopts);
      if (held != null && !held.transaction().equals(lock.transaction())) {
        throw innermost().endedEarly();
      }
      held = lock;
      state = State.LOCKED;
      newerSavepoints.clear();
      return lock;
    } catch (SQLException | IncumbentException e) {
      Exception reason = failed(e);
      if (adopts && isRowBehindOnlyInSnapshot(e, reason, worker.combined())) {
        reason = FenceRefusals.snapshotBeforeClaim(worker.innermost()).toException();
        refusal = reason;
      }
      throw reason;
    }
  }

  private LockedFence hold(FencedTransaction fence, boolean adopts) throws SQLException {
    LockedFence lock = fence.hold(watched, mayBeReadOnly, demarcation == Demarcation.ONE_STATEMENT);
    if (adopts) {
      fence.requireClaimVisible(target);
    }
    return lock;
  }

  private FencedTransaction innermost() {
    return taken.get(taken.size() - 1).fence();
  }

  /**
   * A read-only transaction reads the row from its snapshot. If that predates the claim, the row's
   * token appears too low, although a fresh read shows that it is correct.
   */
  private static boolean isRowBehindOnlyInSnapshot(
      Exception found, Exception explained, FencedWriter writer) {
    return found instanceof LeadershipLostException
        && explained == found
        && writer.remaining().get().toMillis() > 0;
  }

  void noteSavepoint(Object savepoint) {
    if (held != null) {
      newerSavepoints.add(savepoint);
    }
  }

  /** Records a successful release of the savepoint, or a successful rollback to it. */
  void noteSavepointEnd(Object savepoint, boolean isReleased) {
    boolean isNewer =
        isReleased ? newerSavepoints.remove(savepoint) : newerSavepoints.contains(savepoint);
    // An unknown Savepoint shows that the transaction was started without this proxy.
    if (held != null && !isNewer && (hasUnfencedWork || savepoint instanceof Savepoint)) {
      hasUnfencedWork = true;
      state = State.MUST_RECHECK;
    }
  }

  /** Records a fenced statement that has succeeded. */
  void noteExecuted(String sql) {
    audit.add(sql);
    if (hasUnfencedWork) {
      SqlCommands.findSavepointSet(sql).ifPresent(this::noteSavepoint);
      SqlCommands.findSavepointReleased(sql).ifPresent(name -> noteSavepointEnd(name, true));
      SqlCommands.findSavepointRolledBackTo(sql).ifPresent(name -> noteSavepointEnd(name, false));
    }
  }

  /** On some databases this change commits, which must not release the lock or skip the check. */
  void beforeIsolationChange(@Nullable NestedWriters worker) throws Exception {
    boolean isOpen = refusal == null && (held != null || hasUnfencedWork);
    if (worker == null || !isOpen || !rows.dialect(target).commitsAtIsolationChange()) {
      return;
    }
    if (held != null) {
      throw FenceRefusals.isolationChange().toException();
    }
    commit(worker);
  }

  /**
   * Returns the exception to throw for a driver error.
   *
   * @param ranSql whether the call may have reached the database
   */
  Exception afterError(SQLException error, boolean ranSql) {
    if (taken.isEmpty()) {
      return error;
    }
    FencedTransaction fence = innermost();
    if (SqlStates.isConnectionLost(error)) {
      return failed(error);
    }
    boolean isConflict = SqlStates.isRetryable(error);
    if (!(ranSql || isConflict) || survives(error)) {
      return error;
    }
    if (isConflict) {
      return failed(error);
    }
    // The statement may have committed before it failed.
    Exception ended = failed(fence.endedEarly());
    ended.addSuppressed(error);
    return error;
  }

  /** Whether the transaction is still open. If that is unknown, the commit checks the marker. */
  private boolean survives(SQLException error) {
    try {
      return held == null || rows.dialect(target).survives(target, held, error);
    } catch (SQLException e) {
      error.addSuppressed(e);
      return true;
    }
  }

  /**
   * Runs a statement in autocommit mode as a separate fenced transaction. Its results are fetched
   * in full before the commit, which would close a cursor.
   */
  @Nullable Object executeAlone(
      NestedWriters writer,
      List<String> commands,
      Statement statement,
      Method method,
      @Nullable Object @Nullable [] args,
      boolean isDataStatement)
      throws Throwable {
    if (isBegunByCommand()) {
      throw FenceRefusals.begunByCommand(writer.innermost()).toException();
    }
    int fetchSize = statement.getFetchSize();
    if (fetchSize != 0) {
      statement.setFetchSize(0);
    }
    target.setAutoCommit(false);
    try {
      demarcation = isDataStatement ? Demarcation.ONE_STATEMENT : Demarcation.JDBC;
      enter(writer);
      Object result = DriverProxy.pass(statement, method, args);
      commands.forEach(audit::add);
      commit(writer);
      return result;
    } catch (SQLException e) {
      if (refusal != null) {
        throw e;
      }
      // On SQLite, survives() also repairs the driver's state, so that the rollback works.
      boolean unused = SqlStates.isConnectionLost(e) || survives(e);
      throw failed(e);
    } finally {
      // Returning to autocommit mode commits whatever is open.
      if (!taken.isEmpty()) {
        rollBackTarget();
      }
      reset();
      restore(statement, fetchSize);
    }
  }

  private void restore(Statement statement, int fetchSize) {
    if (gone) {
      return;
    }
    try {
      target.setAutoCommit(true);
      if (fetchSize != 0 && !statement.isClosed()) {
        statement.setFetchSize(fetchSize);
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Could not restore a connection's autocommit mode", e);
      closeTarget();
    }
  }

  /**
   * @param committer null if the commit itself belongs to no leadership
   */
  void commit(@Nullable NestedWriters committer) throws Exception {
    try {
      requireWhole();
      NestedWriters worker = writer == null && hasUnfencedWork ? committer : writer;
      if (worker == null) {
        try {
          target.commit();
          audit.committed(false);
        } finally {
          reset();
        }
      } else {
        commitFenced(worker);
      }
    } finally {
      if (state == State.REFUSED_WITH_LOST_WORK) {
        state = State.REFUSED;
      }
    }
  }

  private void commitFenced(NestedWriters worker) throws Exception {
    if (hasUnfencedWork && held != null && state == State.LOCKED) {
      try {
        innermost().requireStillHeld(target, held);
      } catch (SQLException | IncumbentException e) {
        throw failed(e);
      }
      // A script may have ended an older savepoint, which the transaction id does not reveal.
      state = State.MUST_RECHECK;
    }
    LockedFence lock = lock(worker);
    try {
      for (ElectionRow outer : taken.subList(0, taken.size() - 1)) {
        outer.fence().requireTimeLeft("the transaction was rolled back");
      }
      innermost().commit(watched, lock);
      audit.committed(true);
      reset();
    } catch (SQLException | IncumbentException e) {
      throw failed(e);
    }
  }

  /**
   * @param isFenced whether the rollback belongs to a leadership; other callers see every error
   */
  void rollback(boolean isFenced) throws SQLException {
    boolean done = refusal != null;
    reset();
    if (done) {
      return;
    }
    try {
      target.rollback();
    } catch (SQLException e) {
      if (!isFenced || !SqlStates.isConnectionLost(e)) {
        throw e;
      }
      // The server has rolled back the transaction of the lost session.
      closeTarget();
    }
  }

  /** As JDBC specifies, enabling autocommit commits the open transaction. */
  void setAutoCommit(boolean wanted, @Nullable NestedWriters committer) throws Exception {
    if (wanted && state == State.REFUSED_WITH_LOST_WORK) {
      commit(committer);
    }
    if (gone || wanted == target.getAutoCommit()) {
      return;
    }
    if (wanted && refusal == null && committer != null && (!taken.isEmpty() || hasUnfencedWork)) {
      commit(committer);
    }
    boolean staysOpen = isBegunByCommand();
    forget();
    hasUnfencedWork = staysOpen;
    target.setAutoCommit(wanted);
    if (wanted) {
      audit.committed(false);
    }
  }

  /** Returns whether the driver's connection still has to be closed. */
  boolean close() {
    closed = true;
    // A transaction manager can still commit what is open.
    audit.committed(held != null);
    release();
    return !gone;
  }

  boolean isClosed() {
    return closed;
  }

  /** With autocommit off, it counts as open before its first statement, as frameworks see it. */
  boolean isOpen() {
    try {
      return !closed && (isBegunByCommand() || !target.getAutoCommit());
    } catch (SQLException e) {
      // The connection is lost, and so is its transaction.
      return false;
    }
  }

  /** Repeats the refusal of a transaction that the caller has not rolled back yet. */
  void requireWhole() throws SQLException {
    if (refusal instanceof IncumbentException e) {
      RuntimeException again = e.failure().toException();
      again.initCause(e);
      throw again;
    }
    if (refusal instanceof SQLException e) {
      String message = "the transaction was rolled back: " + e.getMessage();
      throw new SQLException(message, e.getSQLState(), e.getErrorCode(), e);
    }
  }

  private boolean isBegunByCommand() {
    return demarcation == Demarcation.BEGIN_COMMAND;
  }

  private void release() {
    taken.forEach(rows::giveBack);
    taken.clear();
    watched.endTransaction();
    if (held != null) {
      held = null;
      state = State.UNLOCKED;
    }
    newerSavepoints.clear();
  }

  private void reset() {
    audit.rolledBack();
    forget();
  }

  private void forget() {
    release();
    writer = null;
    refusal = null;
    state = State.UNLOCKED;
    demarcation = Demarcation.JDBC;
    hasUnfencedWork = false;
  }

  /** Rolls back, records the refusal, and returns the exception to throw. */
  private Exception failed(Exception reason) {
    List<ElectionRow> checked = List.copyOf(taken);
    audit.rolledBack();
    boolean losesWork = held != null || hasUnfencedWork;
    release();
    state = losesWork ? State.REFUSED_WITH_LOST_WORK : State.REFUSED;
    if (reason instanceof SQLException e && SqlStates.isConnectionLost(e)) {
      closeTarget();
    } else {
      rollBackTarget();
    }
    Exception told = reason;
    for (ElectionRow row : checked) {
      told = explained(row.fence(), told);
    }
    refusal = told;
    return told;
  }

  /** Returns the failure, or a more specific one from the fence row, such as a stale token. */
  private Exception explained(FencedTransaction fence, Exception reason) {
    boolean tellsEnough =
        reason instanceof IncumbentException e
            ? e.code() != FailureCode.LEADERSHIP_LOST
            : !SqlStates.isRetryable((SQLException) reason) && !gone;
    if (tellsEnough) {
      return reason;
    }
    try {
      if (!gone) {
        fence.requireOwn(target, reason);
        rollBackTarget();
        return reason;
      }
    } catch (SQLException e) {
      closeTarget();
      reason.addSuppressed(e);
    } catch (IncumbentException e) {
      rollBackTarget();
      return e;
    }
    return askedAnew(fence, reason);
  }

  /** Reads the fence row on another connection, because this one has been discarded. */
  private static Exception askedAnew(FencedTransaction fence, Exception reason) {
    try {
      if (reason instanceof SQLException e) {
        return fence.explained(e);
      }
      fence.requireOwn(reason);
      return reason;
    } catch (IncumbentException e) {
      return e;
    }
  }

  private void rollBackTarget() {
    try {
      target.rollback();
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Could not roll back a rejected transaction", e);
      closeTarget();
    }
  }

  /** An abort is not enough: a pool's wrapper may ignore it, and JTA would then commit. */
  private void closeTarget() {
    gone = true;
    DriverConnections.discard(target);
  }
}
