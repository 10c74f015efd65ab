package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.ParallelStreams;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.connections.JtaEnlistment;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.datasource.ElectionRows.ElectionRow;
import dev.incumbent.fence.jdbc.internal.datasource.TransactionState.Locked;
import dev.incumbent.fence.jdbc.internal.datasource.TransactionState.Refused;
import dev.incumbent.fence.jdbc.internal.datasource.TransactionState.Unfenced;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.LockedFence;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The current transaction of a {@link FencedConnection}. The fence is checked before the first
 * statement that belongs to a leadership, and again at the commit (S-3). A transaction that was
 * already open at that statement is <em>adopted</em>: it is fenced from there to its end. {@link
 * TransactionState} has the states and their transitions.
 *
 * <p>The end of a lease changes no state, but every later check fails. So unless the transaction is
 * locked, the leader's next statement or commit of work is refused. A locked one still runs
 * statements, but its commit is refused; a JTA commit bypasses this class, and only the lock
 * protects it. A successor's claim waits for the lock or ends the session. PostgreSQL can also end
 * a session that idles for longer than the lease that remained at the check. A refused transaction
 * keeps its refusal.
 *
 * <p>Repeating a refusal keeps a later commit from looking like a success. The caller's rollback
 * then always succeeds, because frameworks would hide the refusal behind its error. JTA forbids a
 * rollback through the connection, so a refusal ends a JTA transaction's session instead.
 *
 * <p>A transaction in which a task has worked is checked for that task only at its commit, in any
 * state, by {@link TransactionTasks}. A failure refuses it too.
 *
 * <p>Threads: not thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
final class ConnectionTransaction implements ThreadTransactions.Tracked {
  private final WatchedConnection watched;
  private final Connection target;
  private final ElectionRows rows;
  private final AuditedStatements audit;
  private final DriverSession session;
  private final JtaEnlistment enlistment;

  final TransactionLock lock;
  final TransactionTasks tasks;
  final CommitReport report;

  private TransactionState state = new Unfenced(false);
  private volatile boolean closed; // Never cleared; ThreadTransactions reads it on another thread.
  private final ThreadTransactions.End end = new ThreadTransactions.End();

  ConnectionTransaction(
      WatchedConnection watched,
      DataSourceState source,
      AuditedStatements audit,
      JtaEnlistment enlistment) {
    this.watched = watched;
    this.target = watched.connection();
    this.rows = source.rows();
    this.report = new CommitReport(source.jtaWrites(), this::checkedLeaderships);
    this.audit = audit;
    this.session = new DriverSession(target, rows);
    this.lock = new TransactionLock(watched, rows, audit);
    this.tasks = new TransactionTasks(this, target, source, audit, enlistment);
    this.enlistment = enlistment;
  }

  DriverSession session() {
    return session;
  }

  /** Starts over if the JTA transaction has changed. A refusal outlasts that. */
  void followManager() throws SQLException {
    if (writer() != null && !isRefused() && enlistment.hasChanged()) {
      audit.committed(isHeld());
      reset();
      watched.forgetDriver();
    }
  }

  /** The leadership that the open transaction belongs to; null if there is none. */
  @Nullable NestedWriters writer() {
    return state.writer();
  }

  boolean isHeld() {
    return state.held() != null;
  }

  /** Records a statement that is about to run without the fence. */
  void noteUnfenced(String sql) throws SQLException {
    end.noteStatement(sql);
    if (SqlCommands.endsTransaction(sql)) {
      if (SqlCommands.commits(sql)) {
        audit.committed(false);
      }
      rolledBack();
      if (!target.getAutoCommit()) {
        session.notePossibleEnd();
      }
    } else if (!target.getAutoCommit()) {
      state = state.workedUnfenced();
    } else if (SqlCommands.onlyBeginsTransaction(sql)) {
      session.demarcate(Demarcation.BEGIN_COMMAND);
    } else if (session.isBegunByCommand()
        && !SqlCommands.isPlain(sql)
        && SqlCommands.isDefinition(sql)) {
      session.notePossibleEnd();
    }
  }

  boolean isAudited() {
    return audit.isOn();
  }

  void auditEndOnDriver(boolean commits) {
    audit.endedOnDriver(commits, isHeld());
  }

  /** Reports executed statements to the open audits, if there are any. */
  void audit(List<String> commands) {
    if (audit.isOn()) {
      commands.forEach(sql -> audit.add(sql, isHeld()));
      if (session.hasCommitted(commands)) {
        audit.committed(false);
      }
    }
  }

  /**
   * Prepares the transaction for work: returns once it has locked the rows of {@code worker}.
   *
   * @param worker null for work that is not fenced
   */
  void enter(@Nullable NestedWriters worker) throws SQLException {
    if (worker == null) {
      noteUnfenced("");
      return;
    }
    NestedWriters owner = admit(worker);
    if (state instanceof Locked && !PostgresDriver.findIsInTransaction(target).orElse(true)) {
      // Whatever has ended the transaction may commit the next one too. Our commit still fails.
      orRefuse(() -> lock.checkRows(false, isOneStatement()));
    }
    ensureLocked(owner);
  }

  /**
   * Like {@link #enter(NestedWriters)}, but lets a {@link TransactionPrelude} precede the check.
   *
   * @param mayDefer false for a batch, and in autocommit mode
   */
  void enter(NestedWriters worker, List<String> commands, boolean mayDefer) throws SQLException {
    List<String> leading = session.has(Trait.HAS_PRELUDE) ? lock.prelude.add(commands) : List.of();
    if (leading.isEmpty()) {
      enter(worker);
    } else if (!isHeld() && mayDefer && SqlCommands.mayPrecedeCheck(commands.getFirst())) {
      if (!defersCheck(admit(worker), commands.getFirst())) {
        enter(worker);
      }
    } else {
      enter(worker);
      try {
        if (leading.stream().anyMatch(SqlCommands::isLock)) {
          lock.prelude.warnOfLateLock(rows.hasWarnedOfLateLock());
        }
      } catch (SQLException e) {
        throw checked(afterError(e, true));
      }
    }
  }

  /**
   * Returns the leaderships under which to execute a batch. A transaction that already has its own
   * keeps them, and locks the rows of the batch's other {@code fillers} here.
   */
  NestedWriters admitBatch(NestedWriters worker, List<FencedWriter> fillers) throws SQLException {
    NestedWriters writer = writer();
    if (writer == null) {
      return worker.with(fillers);
    }
    List<FencedWriter> others = writer.missing(fillers);
    if (!others.isEmpty()) {
      enter(worker);
      orRefuse(() -> lock.extend(others));
    }
    return worker;
  }

  private boolean defersCheck(NestedWriters worker, String sql) throws SQLException {
    try {
      begin(worker);
      return lock.tryDefer(worker, sql, session);
    } catch (SQLException | IncumbentException e) {
      throw checked(refuse(e));
    }
  }

  /** Returns the leadership that the transaction belongs to, if {@code worker} may use it. */
  private NestedWriters admit(NestedWriters worker) throws SQLException {
    requireNotRefused();
    NestedWriters writer = writer();
    if (writer != null) {
      writer.requireCovers(worker);
    }
    return writer == null ? worker : writer;
  }

  private void begin(NestedWriters worker) throws SQLException {
    enlistment.requireHooks();
    state = state.admitted(worker);
    // First, or the watch could take the end of the last JTA transaction for the end of this one.
    enlistment.remember();
    watched.beginTransaction(worker.combined());
    lock.selectRows(worker);
  }

  /** Fails if the transaction that first took the lock has ended unseen. */
  private void ensureLocked(NestedWriters worker) throws SQLException {
    if (state instanceof Locked) {
      return;
    }
    LockedFence earlier = state.held();
    boolean adopts = earlier == null && state.hasUnfencedWork();
    try {
      begin(worker);
      LockedFence held = lock.checkRows(adopts, isOneStatement());
      if (earlier != null && !earlier.transaction().equals(held.transaction())) {
        throw lock.innermost().endedEarly();
      }
      state = state.locked(held);
    } catch (SQLException | IncumbentException e) {
      Exception reason = refuse(e);
      if (adopts && isRowBehindOnlyInSnapshot(e, reason, worker.combined())) {
        reason = FenceRefusals.snapshotBeforeClaim(worker.innermost()).toException();
        state = state.explained(reason);
      }
      throw checked(reason);
    }
  }

  private boolean isOneStatement() {
    return session.demarcation() == Demarcation.ONE_STATEMENT;
  }

  /** Whether the transaction has run anything, as far as the proxies have seen. */
  boolean hasWork() {
    return writer() != null || state.hasUnfencedWork();
  }

  /** Driver objects, such as a {@code Blob}, can start a transaction without any statement. */
  private void findUnseenWork(@Nullable NestedWriters worker) throws SQLException {
    if (worker != null && !hasWork() && session.hasOpenTransaction()) {
      state = state.workedUnfenced();
    }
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
    state.noteSavepoint(savepoint);
    report.noteSavepoint(savepoint);
  }

  /** Records a successful release of the savepoint, or a successful rollback to it. */
  void noteSavepointEnd(Object savepoint, boolean isReleased) {
    report.noteSavepointEnd(savepoint, isReleased);
    state = state.savepointEnded(savepoint, isReleased);
  }

  /** Records the result of a statement, which is committed already in autocommit mode. */
  void noteResult(List<String> commands, Statement statement, @Nullable Object result)
      throws SQLException {
    if ((writer() != null || tasks.hasAny()) && report.isNewChange(commands, statement, result)) {
      report.noteChange(session.isInAutocommit(), !session.demarcation().isOfFence());
    }
  }

  private List<Leadership> checkedLeaderships() {
    NestedWriters writer = writer();
    return Stream.concat(
            tasks.leaderships(), writer == null ? Stream.empty() : writer.leaderships())
        .toList();
  }

  /** Records a fenced statement that has succeeded. */
  void noteExecuted(String sql) {
    audit.add(sql, isHeld());
    if (state.hasUnfencedWork()) {
      SqlCommands.findSavepointSet(sql).ifPresent(state::noteSavepoint);
      SqlCommands.findSavepointReleased(sql).ifPresent(name -> noteSavepointEnd(name, true));
      SqlCommands.findSavepointRolledBackTo(sql).ifPresent(name -> noteSavepointEnd(name, false));
    }
    end.noteStatement(sql);
  }

  /** On some databases this change commits, which must not release the lock or skip the check. */
  void beforeIsolationChange(@Nullable NestedWriters worker) throws SQLException {
    if (!isRefused()
        && !Lineage.ofWrite().isEmpty()
        && session.has(Trait.ISOLATION_CHANGE_COMMITS)) {
      tasks.noteCommitter();
    }
    if (worker == null && session.isBegunByCommand()) {
      session.notePossibleEnd();
      if (!tasks.isEmpty() && session.has(Trait.ISOLATION_CHANGE_COMMITS)) {
        tasks.checkNow();
      }
      return;
    }
    boolean mayBeOpen =
        session.mayBeExposed() || (!isRefused() && (isHeld() || state.hasUnfencedWork()));
    if ((worker == null && tasks.isEmpty())
        || !mayBeOpen
        || !session.has(Trait.ISOLATION_CHANGE_COMMITS)) {
      return;
    }
    if (isHeld()) {
      throw FenceRefusals.isolationChange().toException();
    }
    beforeImplicitCommit(worker);
  }

  /** Commits with a check what the driver is about to commit without one. */
  private void beforeImplicitCommit(@Nullable NestedWriters committer) throws SQLException {
    findUnseenWork(committer);
    boolean hasWork = isRefused() ? session.rollBackUnseenWork() : hasWork();
    if (!isRefused()) {
      tasks.noteCommitter();
    }
    boolean hasTask = !isRefused() && !tasks.isEmpty();
    if (hasTask && committer == null && tasks.mayCommitUnseen()) {
      tasks.checkNow();
    } else if (hasTask || (committer != null && hasWork)) {
      commit(committer);
    }
  }

  /**
   * Returns the exception to throw for a driver error.
   *
   * @param ranSql whether the call may have reached the database
   */
  Exception afterError(SQLException error, boolean ranSql) {
    if (!lock.hasRows()) {
      return error;
    }
    FencedTransaction fence = lock.innermost();
    if (SqlStates.isConnectionLost(error)) {
      return refuse(error);
    }
    boolean isConflict = SqlStates.isRetryable(error);
    if (!ranSql && !isConflict) {
      return error;
    }
    fence.noteFailedStatement();
    if (survives(error)) {
      return error;
    }
    if (isConflict) {
      return refuse(error);
    }
    // The statement may have committed before it failed.
    Exception ended = refuse(fence.endedEarly());
    ended.addSuppressed(error);
    return error;
  }

  /** Whether the transaction is still open. If that is unknown, the commit checks the marker. */
  private boolean survives(SQLException error) {
    try {
      LockedFence held = state.held();
      return held == null || rows.dialect(target).survives(target, held, error);
    } catch (SQLException e) {
      error.addSuppressed(e);
      return true;
    }
  }

  /**
   * Whether a query in autocommit mode may be a {@link StreamedQuery}. Under SERIALIZABLE its reads
   * would take locks that no claim could end. After the lease, {@link #executeAlone} finds the
   * cause.
   */
  boolean mayStream(NestedWriters worker) throws SQLException {
    return !session.isBegunByCommand()
        && !lock.mayBeSerializable()
        && worker.combined().remaining().get().toMillis() > 0
        && target.getTransactionIsolation() != Connection.TRANSACTION_SERIALIZABLE;
  }

  /**
   * Runs a statement in autocommit mode as a separate fenced transaction. Its results are fetched
   * in full before the commit, which would close a cursor.
   *
   * @param writer null for a task's statement
   */
  @Nullable Object executeAlone(
      @Nullable NestedWriters writer,
      List<String> commands,
      Statement statement,
      boolean isDataStatement,
      DriverCall call)
      throws Throwable {
    if (writer != null && session.isBegunByCommand()) {
      throw FenceRefusals.begunByCommand(writer.innermost()).toException();
    }
    int fetchSize =
        StreamedQuery.needsCursor(target, statement, commands.getFirst())
            ? 0
            : statement.getFetchSize();
    if (fetchSize != 0) {
      statement.setFetchSize(0);
    }
    target.setAutoCommit(false);
    try {
      session.demarcate(isDataStatement ? Demarcation.ONE_STATEMENT : Demarcation.ONE_CALL);
      if (writer == null) {
        return tasks.executeAndCommit(commands, statement, call);
      }
      enter(writer, commands, false);
      Object result = call.run();
      commands.forEach(sql -> audit.add(sql, true));
      noteResult(commands, statement, result);
      commitFenced(writer, statement);
      return result;
    } catch (SQLException e) {
      if (isRefused()) {
        throw e;
      }
      // On SQLite, survives() also repairs the driver's state, so that the rollback works.
      var _ = SqlStates.isConnectionLost(e) || survives(e);
      throw checked(refuse(e));
    } finally {
      // Returning to autocommit mode commits whatever is open.
      if (lock.hasRows() || (!isRefused() && !tasks.isEmpty())) {
        session.rollBack();
      }
      rolledBack();
      session.restore(statement, fetchSize);
    }
  }

  /**
   * @param committer null if the commit itself belongs to no leadership
   */
  void commit(@Nullable NestedWriters committer) throws SQLException {
    try {
      requireNotRefused();
      findUnseenWork(committer);
      tasks.noteCommitter();
      NestedWriters worker = writer() == null && hasWork() ? committer : writer();
      if (worker == null) {
        tasks.commitUnlocked(target);
      } else {
        commitFenced(worker, target);
      }
    } finally {
      state = state.lossReported();
    }
  }

  private void commitFenced(NestedWriters worker, Wrapper caller) throws SQLException {
    if (state instanceof Locked it && it.hasUnfencedWork()) {
      // A script may have ended an older savepoint, which the transaction id does not reveal.
      orRefuse(() -> lock.innermost().requireStillHeld(target, it.held()));
      state = state.doubted();
    }
    ensureLocked(worker);
    TaskCheck check = tasks.isEmpty() ? null : tasks.check(false);
    Runnable committed = prepareCommit();
    orRefuse(() -> {
      try (check) {
        lock.commit(Objects.requireNonNull(state.held()), caller);
        committed.run();
      }
    });
  }

  /**
   * Returns the transition in which a leader's or a task's commit ends once it has succeeded. Call
   * this before the commit, because a task's work can end during it.
   */
  Runnable prepareCommit() {
    Runnable reported = report.prepare();
    return () -> {
      audit.committed(isHeld());
      reported.run();
      reset();
    };
  }

  /**
   * @param isFenced whether the rollback belongs to a leadership; other callers see every error
   */
  void rollback(boolean isFenced) throws SQLException {
    boolean isRolledBack = isRefused();
    rolledBack();
    if (isRolledBack) {
      var _ = session.rollBackUnseenWork();
      return;
    }
    try {
      target.rollback();
    } catch (SQLException e) {
      if (!isFenced || !SqlStates.isConnectionLost(e)) {
        throw e;
      }
      // The server has rolled back the transaction of the lost session.
      session.discard();
    }
  }

  /** Enabling autocommit commits (JDBC). It also ends a refusal, unless that would hide a loss. */
  void setAutoCommit(boolean wanted, @Nullable NestedWriters committer) throws SQLException {
    if (wanted && state instanceof Refused it && it.hasUnreportedLoss()) {
      commit(committer);
    }
    if (session.isGone()) {
      return;
    }
    if (session.revealManualMode()) {
      state = state.workedUnfenced();
    }
    if (wanted == target.getAutoCommit()) {
      // The server's mode can differ from the driver's. A JTA pool would reject the call.
      if (wanted || !enlistment.isActive()) {
        target.setAutoCommit(wanted);
      }
      return;
    }
    if (wanted) {
      beforeImplicitCommit(committer);
    } else if (committer != null) {
      // The first detection is a query, which must not precede the transaction's prelude.
      var _ = rows.dialect(target);
    }
    boolean staysOpen = session.isBegunByCommand();
    Lineage staying = staysOpen ? tasks.lineage() : Lineage.NONE;
    if (staysOpen && !wanted) {
      // SQLite rejects it, and the transaction then remains what it was.
      target.setAutoCommit(false);
    }
    reset();
    state = staysOpen ? state.workedUnfenced() : state;
    tasks.restore(staying);
    session.changeAutocommit(wanted);
    if (wanted) {
      audit.committed(false);
    }
  }

  /** A pool or a transaction manager can commit what driver objects have left open. */
  void beforeClose(@Nullable NestedWriters closer) throws SQLException {
    if (isRefused()) {
      var _ = session.rollBackUnseenWork();
    } else if (closer != null && !isHeld() && session.hasOpenTransaction()) {
      state = state.workedUnfenced();
      ensureLocked(Objects.requireNonNullElse(writer(), closer));
    }
  }

  /** Returns whether the driver's connection still has to be closed. */
  boolean close() {
    closed = true;
    // A transaction manager can still commit what is open.
    audit.committed(isHeld());
    lock.clear();
    state = state.closed();
    return !session.isGone();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public ThreadTransactions.End end() {
    return end;
  }

  /** With autocommit off, it counts as open before its first statement, as frameworks see it. */
  @Override
  public boolean isOpen() {
    try {
      return !closed && (session.isBegunByCommand() || !target.getAutoCommit());
    } catch (SQLException _) {
      // The connection is lost, and so is its transaction.
      return false;
    }
  }

  /** Repeats the refusal of a transaction that the caller has not rolled back yet. */
  void requireNotRefused() throws SQLException {
    if (state instanceof Refused it) {
      throw checked(FenceRefusals.repeat(it.reason()));
    }
  }

  boolean isRefused() {
    return state instanceof Refused;
  }

  /** Forgets the transaction and its statements. Does not tell the database. */
  void rolledBack() {
    audit.rolledBack();
    reset();
  }

  private void reset() {
    state = new Unfenced(false);
    lock.clear();
    tasks.reset();
    report.rolledBack();
    session.demarcate(Demarcation.JDBC);
  }

  private void orRefuse(Step step) throws SQLException {
    try {
      step.run();
    } catch (SQLException | IncumbentException e) {
      throw checked(refuse(e));
    }
  }

  private interface Step {
    void run() throws SQLException;
  }

  /** Rolls back, records the refusal, and returns the exception to throw. */
  Exception refuse(Exception reason) {
    ParallelStreams.noteRejection();
    List<ElectionRow> taken = lock.rows();
    audit.rolledBack();
    state = state.refused(reason);
    lock.clear();
    enlistment.forbidCommit(reason);
    if (reason instanceof SQLException e && SqlStates.isConnectionLost(e)) {
      session.discard();
    } else {
      session.rollBack(reason);
    }
    Exception told = reason;
    for (ElectionRow row : taken) {
      told = session.explained(row.fence(), told);
    }
    state = state.explained(told);
    return told;
  }

  /** Returns a driver's error, and throws a rejection. */
  static SQLException checked(Exception failure) {
    if (failure instanceof SQLException e) {
      return e;
    }
    throw (RuntimeException) failure;
  }
}
