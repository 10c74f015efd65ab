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
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.PostgresFenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The current transaction of a {@link FencedConnection}. The fence is checked before the first
 * statement that belongs to a leadership, and again at the commit (S-3). A transaction that was
 * already open at that statement is <em>adopted</em>: it is fenced from there to its end.
 *
 * <pre>
 * state     event                                     next
 * unlocked  a leader's statement, or commit of work   locked, if the check passes
 * locked    a savepoint older than the lock ends      doubtful
 * doubtful  a statement or a commit                   locked, if the check passes
 * locked    a commit passes its check                 unlocked
 * locked    its JTA transaction ends                  unlocked
 * any       a check fails, or an error ends the work  refused, and rolled back immediately
 * refused   a statement or a commit                   refused; the call repeats the refusal
 * refused   autocommit is enabled                     unlocked, unless that hides lost work
 * any       the caller rolls back                     unlocked
 * any       a statement in autocommit mode ends       unlocked
 * </pre>
 *
 * <p>The end of a lease changes no state, but every later check fails. So in an unlocked or
 * doubtful transaction, the leader's next statement or commit of work is refused. A locked one
 * still runs statements, but its commit is refused; a JTA commit bypasses this class, and only the
 * lock protects it. A successor's claim waits for the lock or ends the session. PostgreSQL can also
 * end a session that idles for longer than the lease that remained at the check. A refused
 * transaction keeps its refusal.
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

  /** Held exactly while locked or doubtful. */
  final TransactionLock lock;

  final TransactionTasks tasks;
  final CommitReport report;

  /** The transaction's leadership, from its first fenced call until {@link #reset}. */
  private @Nullable NestedWriters writer;

  /** Why the transaction was rolled back; present exactly while refused. */
  private @Nullable Exception refusal;

  /** Only while refused: work was undone, and no failed commit has reported that yet. */
  private boolean hasUnreportedLoss;

  /** Work or a savepoint precedes the lock. Stays set when the transaction is adopted. */
  private boolean hasUnfencedWork;

  /** The transaction is that of {@link #executeAlone}. */
  private boolean isAlone;

  /** {@link #tryMakeReadOnly} has succeeded, and no error can have ended the transaction since. */
  boolean isReadOnly;

  private Demarcation demarcation = Demarcation.JDBC;

  /** SQL text has turned autocommit off, unnoticed by MySQL's driver. Outlasts transactions. */
  private boolean isManualByCommand;

  private volatile boolean closed; // Never cleared; ThreadTransactions reads it on another thread.
  private final ThreadTransactions.End end = new ThreadTransactions.End();

  ConnectionTransaction(
      WatchedConnection watched,
      DataSourceState state,
      AuditedStatements audit,
      JtaEnlistment enlistment) {
    this.watched = watched;
    this.target = watched.connection();
    this.rows = state.rows();
    this.report = new CommitReport(state.jtaWrites(), this::checkedLeaderships);
    this.audit = audit;
    this.session = new DriverSession(target, rows);
    this.lock = new TransactionLock(watched, rows, audit);
    this.tasks = new TransactionTasks(this, target, state, audit, session);
    this.enlistment = enlistment;
  }

  DriverSession session() {
    return session;
  }

  /** Starts over if the JTA transaction has changed. A refusal outlasts that. */
  void followManager() throws SQLException {
    if (writer != null && refusal == null && enlistment.hasChanged()) {
      audit.committed(lock.isHeld());
      reset();
      watched.forgetDriver();
    }
  }

  /** The leadership that the open transaction belongs to; null if there is none. */
  @Nullable NestedWriters writer() {
    return writer;
  }

  /** Whether each statement commits by itself. */
  boolean isInAutocommit() throws SQLException {
    return target.getAutoCommit() && !isBegunByCommand();
  }

  /** Records SQL text that begins a transaction in autocommit mode, and leaves it open. */
  void noteBegunByCommand() {
    tasks.mayHaveEndedUnseen = false;
    demarcation = Demarcation.BEGIN_COMMAND;
  }

  /** Records a statement that is about to run without the fence. */
  void noteUnfenced(String sql) throws SQLException {
    end.noteStatement(sql);
    if (SqlCommands.endsTransaction(sql)) {
      if (SqlCommands.commits(sql)) {
        audit.committed(false);
      }
      audit.rolledBack();
      reset();
      tasks.mayHaveEndedUnseen |= !target.getAutoCommit();
    } else if (!target.getAutoCommit()) {
      hasUnfencedWork = true;
    } else if (SqlCommands.onlyBeginsTransaction(sql)) {
      noteBegunByCommand();
    } else if (isBegunByCommand() && !SqlCommands.isPlain(sql) && SqlCommands.isDefinition(sql)) {
      tasks.mayHaveEndedUnseen = true;
    }
  }

  /** Records a statement that has succeeded without the fence. */
  void noteExecutedUnfenced(String sql) throws SQLException {
    if (SqlCommands.setsAutocommit(sql)) {
      isManualByCommand = !SqlCommands.enablesAutocommit(sql) && target.getAutoCommit();
      tasks.isAutocommitByCommand = SqlCommands.enablesAutocommit(sql) && !target.getAutoCommit();
    }
  }

  boolean isAudited() {
    return audit.isOn();
  }

  void auditEndOnDriver(boolean commits) {
    audit.endedOnDriver(commits, lock.isHeld());
  }

  /** Reports executed statements to the open audits, if there are any. */
  void audit(List<String> commands) {
    if (audit.isOn()) {
      commands.forEach(sql -> audit.add(sql, lock.isHeld()));
      if (session.hasCommitted(commands, isBegunByCommand())) {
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
    if (lock.isCertain() && !PostgresDriver.findIsInTransaction(target).orElse(true)) {
      // Whatever has ended the transaction may commit the next one too. Our commit still fails.
      try {
        var _ = lock.checkRows(false, demarcation == Demarcation.ONE_STATEMENT);
      } catch (SQLException | IncumbentException e) {
        throw checked(refuse(e));
      }
    }
    ensureLocked(owner);
  }

  /**
   * Like {@link #enter(NestedWriters)}, but lets a {@link TransactionPrelude} precede the check.
   *
   * @param mayDefer false for a batch, and in autocommit mode
   */
  void enter(NestedWriters worker, List<String> commands, boolean mayDefer) throws SQLException {
    boolean isPostgres = rows.dialect(target) instanceof PostgresFenceDialect;
    List<String> leading = isPostgres ? lock.prelude.add(commands) : List.of();
    if (leading.isEmpty()) {
      enter(worker);
    } else if (!lock.isHeld() && mayDefer && SqlCommands.mayPrecedeCheck(commands.getFirst())) {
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
    if (writer == null) {
      return worker.with(fillers);
    }
    List<FencedWriter> others = writer.missing(fillers);
    if (!others.isEmpty()) {
      enter(worker);
      try {
        lock.extend(others);
      } catch (SQLException | IncumbentException e) {
        throw checked(refuse(e));
      }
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
    if (writer != null) {
      writer.requireCovers(worker);
    }
    return writer == null ? worker : writer;
  }

  private void begin(NestedWriters worker) throws SQLException {
    enlistment.requireHooks();
    writer = worker;
    // First, or the watch could take the end of the last JTA transaction for the end of this one.
    enlistment.remember();
    watched.beginTransaction(worker.combined());
    lock.selectRows(worker);
  }

  private void ensureLocked(NestedWriters worker) throws SQLException {
    if (lock.isCertain()) {
      return;
    }
    boolean adopts = !lock.isHeld() && hasUnfencedWork;
    try {
      begin(worker);
      lock.acquire(adopts, demarcation == Demarcation.ONE_STATEMENT);
    } catch (SQLException | IncumbentException e) {
      Exception reason = refuse(e);
      if (adopts && isRowBehindOnlyInSnapshot(e, reason, worker.combined())) {
        reason = FenceRefusals.snapshotBeforeClaim(worker.innermost()).toException();
        refusal = reason;
      }
      throw checked(reason);
    }
  }

  /** Driver objects, such as a {@code Blob}, can start a transaction without any statement. */
  private void findUnseenWork(@Nullable NestedWriters worker) throws SQLException {
    if (worker != null && writer == null && !hasUnfencedWork) {
      hasUnfencedWork = session.hasOpenTransaction();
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

  /** Records a successful release of the savepoint, or a successful rollback to it. */
  void noteSavepointEnd(Object savepoint, boolean isReleased) {
    report.noteSavepointEnd(savepoint, isReleased);
    // An unknown Savepoint shows that the transaction was started without this proxy.
    boolean mayBeOlder = hasUnfencedWork || savepoint instanceof Savepoint;
    hasUnfencedWork |= lock.noteSavepointEnd(savepoint, isReleased, mayBeOlder);
  }

  /** Records the result of a statement, which is committed already in autocommit mode. */
  void noteResult(List<String> commands, Statement statement, @Nullable Object result)
      throws SQLException {
    boolean isFenced = writer != null || !tasks.isEmpty() || !tasks.managed.isEmpty();
    if (isFenced && report.isNewChange(commands, statement, result)) {
      report.noteChange(isInAutocommit(), !isAlone);
    }
  }

  private List<Leadership> checkedLeaderships() {
    return Stream.concat(
            tasks.lineage.with(tasks.managed).leaderships().stream(),
            writer == null ? Stream.empty() : writer.leaderships())
        .toList();
  }

  /** Records a fenced statement that has succeeded. */
  void noteExecuted(String sql) {
    audit.add(sql, lock.isHeld());
    if (hasUnfencedWork) {
      SqlCommands.findSavepointSet(sql).ifPresent(lock::noteSavepoint);
      SqlCommands.findSavepointReleased(sql).ifPresent(name -> noteSavepointEnd(name, true));
      SqlCommands.findSavepointRolledBackTo(sql).ifPresent(name -> noteSavepointEnd(name, false));
    }
    end.noteStatement(sql);
  }

  /** On some databases this change commits, which must not release the lock or skip the check. */
  void beforeIsolationChange(@Nullable NestedWriters worker) throws SQLException {
    if (refusal == null
        && !Lineage.ofWrite().isEmpty()
        && rows.dialect(target).commitsAtIsolationChange()) {
      noteCommittingTask();
    }
    if (worker == null && isBegunByCommand()) {
      tasks.mayHaveEndedUnseen = true;
      if (!tasks.isEmpty() && rows.dialect(target).commitsAtIsolationChange()) {
        tasks.checkNow();
      }
      return;
    }
    boolean mayBeOpen =
        session.mayBeExposed() || (refusal == null && (lock.isHeld() || hasUnfencedWork));
    if ((worker == null && tasks.isEmpty())
        || !mayBeOpen
        || !rows.dialect(target).commitsAtIsolationChange()) {
      return;
    }
    if (lock.isHeld()) {
      throw FenceRefusals.isolationChange().toException();
    }
    beforeImplicitCommit(worker);
  }

  /** Commits with a check what the driver is about to commit without one. */
  private void beforeImplicitCommit(@Nullable NestedWriters committer) throws SQLException {
    findUnseenWork(committer);
    boolean hasWork =
        refusal == null ? writer != null || hasUnfencedWork : session.rollBackUnseenWork();
    if (refusal == null) {
      noteCommittingTask();
    }
    boolean hasTask = refusal == null && !tasks.isEmpty();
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
    if (lock.survives(error)) {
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

  /**
   * Whether a query in autocommit mode may be a {@link StreamedQuery}. Under SERIALIZABLE its reads
   * would take locks that no claim could end. After the lease, {@link #executeAlone} finds the
   * cause.
   */
  boolean mayStream(NestedWriters worker) throws SQLException {
    return !isBegunByCommand()
        && !lock.mayBeSerializable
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
    if (writer != null && isBegunByCommand()) {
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
      isAlone = true;
      demarcation = isDataStatement ? Demarcation.ONE_STATEMENT : Demarcation.JDBC;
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
      if (refusal != null) {
        throw e;
      }
      // On SQLite, survives() also repairs the driver's state, so that the rollback works.
      var _ = SqlStates.isConnectionLost(e) || lock.survives(e);
      throw checked(refuse(e));
    } finally {
      // Returning to autocommit mode commits whatever is open.
      if (lock.hasRows() || (refusal == null && !tasks.isEmpty())) {
        session.rollBack();
      }
      audit.rolledBack();
      reset();
      isAlone = false;
      session.restore(statement, fetchSize);
    }
  }

  /** Whether a lost task's query would have a transaction without the work of anyone else. */
  boolean mayBecomeReadOnly() throws SQLException {
    return refusal == null
        && !isBegunByCommand()
        && !tasks.isAutocommitByCommand
        && (target.getAutoCommit() || (tasks.isEmpty() && (isReadOnly || !hasUnfencedWork)));
  }

  /** See {@link FenceDialect#tryMakeReadOnly}. A JTA transaction may have ended unseen. */
  boolean tryMakeReadOnly() throws SQLException {
    if (!isReadOnly || enlistment.isActive()) {
      isReadOnly = rows.dialect(target).tryMakeReadOnly(target);
    }
    return isReadOnly;
  }

  /** A task that commits the work of others is checked too, as a leader would be. */
  private void noteCommittingTask() throws SQLException {
    Lineage own = Lineage.ofWrite();
    if (own.isEmpty() || (isReadOnly && !session.hasUnseenWrites())) {
      return;
    }
    if (writer != null || hasUnfencedWork || session.hasOpenTransaction()) {
      tasks.lineage = tasks.lineage.with(own);
    }
  }

  /**
   * @param committer null if the commit itself belongs to no leadership
   */
  void commit(@Nullable NestedWriters committer) throws SQLException {
    try {
      requireNotRefused();
      findUnseenWork(committer);
      noteCommittingTask();
      NestedWriters worker = writer == null && hasUnfencedWork ? committer : writer;
      if (worker == null) {
        tasks.commitUnlocked(target);
      } else {
        commitFenced(worker, target);
      }
    } finally {
      hasUnreportedLoss = false;
    }
  }

  private void commitFenced(NestedWriters worker, Wrapper caller) throws SQLException {
    if (hasUnfencedWork && lock.isCertain()) {
      try {
        // A script may have ended an older savepoint, which the transaction id does not reveal.
        lock.prepareRecheck();
      } catch (SQLException | IncumbentException e) {
        throw checked(refuse(e));
      }
    }
    ensureLocked(worker);
    TaskCheck check = tasks.isEmpty() ? null : tasks.check(false);
    Runnable committed = report.prepare();
    try (check) {
      lock.commit(caller);
      audit.committed(true);
      committed.run();
      reset();
    } catch (SQLException | IncumbentException e) {
      throw checked(refuse(e));
    }
  }

  /**
   * @param isFenced whether the rollback belongs to a leadership; other callers see every error
   */
  void rollback(boolean isFenced) throws SQLException {
    boolean isRolledBack = refusal != null;
    audit.rolledBack();
    reset();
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
    if (wanted && hasUnreportedLoss) {
      commit(committer);
    }
    if (session.isGone()) {
      return;
    }
    if (isManualByCommand) {
      target.setAutoCommit(false);
      isManualByCommand = false;
      hasUnfencedWork = true;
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
    boolean staysOpen = isBegunByCommand();
    Lineage staying = staysOpen ? tasks.lineage : Lineage.NONE;
    if (staysOpen && !wanted) {
      // SQLite rejects it, and the transaction then remains what it was.
      target.setAutoCommit(false);
    }
    reset();
    hasUnfencedWork = staysOpen;
    tasks.lineage = staying;
    target.setAutoCommit(wanted);
    tasks.isAutocommitByCommand = false;
    tasks.mayHaveEndedUnseen = false;
    if (wanted) {
      audit.committed(false);
    }
  }

  /** A pool or a transaction manager can commit what driver objects have left open. */
  void beforeClose(@Nullable NestedWriters closer) throws SQLException {
    if (refusal != null) {
      var _ = session.rollBackUnseenWork();
    } else if (closer != null && !lock.isHeld() && session.hasOpenTransaction()) {
      hasUnfencedWork = true;
      ensureLocked(writer == null ? closer : writer);
    }
  }

  /** Returns whether the driver's connection still has to be closed. */
  boolean close() {
    closed = true;
    // A transaction manager can still commit what is open.
    audit.committed(lock.isHeld());
    lock.clear();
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
      return !closed && (isBegunByCommand() || !target.getAutoCommit());
    } catch (SQLException _) {
      // The connection is lost, and so is its transaction.
      return false;
    }
  }

  /** Repeats the refusal of a transaction that the caller has not rolled back yet. */
  void requireNotRefused() throws SQLException {
    if (refusal != null) {
      throw checked(FenceRefusals.repeat(refusal));
    }
  }

  boolean isRefused() {
    return refusal != null;
  }

  Demarcation demarcation() {
    return demarcation;
  }

  boolean isBegunByCommand() {
    return demarcation == Demarcation.BEGIN_COMMAND || isManualByCommand;
  }

  /** Returns to the unlocked state. Tells neither the database nor the audit. */
  void reset() {
    lock.clear();
    writer = null;
    tasks.lineage = Lineage.NONE;
    audit.isTaskChecked = false;
    refusal = null;
    hasUnreportedLoss = false;
    report.rolledBack();
    isReadOnly = false;
    demarcation = Demarcation.JDBC;
    hasUnfencedWork = false;
  }

  /** Rolls back, records the refusal, and returns the exception to throw. */
  Exception refuse(Exception reason) {
    ParallelStreams.noteRejection();
    List<ElectionRow> taken = lock.rows();
    audit.rolledBack();
    hasUnreportedLoss = lock.isHeld() || hasUnfencedWork;
    lock.clear();
    refusal = reason;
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
    refusal = told;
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
