package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.ParallelStreams;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.connections.JtaEnlistment;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that have worked in a {@link ConnectionTransaction}. Whatever commits their work first
 * passes a {@link TaskCheck} (S-3).
 *
 * <p>Threads: not thread-safe.
 */
final class TransactionTasks {
  /** The error of a task's statement in autocommit mode, whose earlier work has been committed. */
  static final class PartialFailure extends Exception {
    private static final long serialVersionUID = 1;

    PartialFailure(SQLException error) {
      super(error);
    }
  }

  private final ConnectionTransaction transaction;
  private final Connection target;
  private final ElectionRows rows;
  private final JtaTaskChecks jta;
  private final AuditedStatements audit;
  private final DriverSession session;
  private final JtaEnlistment enlistment;

  /** What the tasks remember, until the transaction is reset. */
  private Lineage lineage = Lineage.NONE;

  /** What the latest statement's task remembers, if its JTA transaction checks that instead. */
  private Lineage managed = Lineage.NONE;

  /** {@link #tryMakeReadOnly} has succeeded, and no error can have ended the transaction since. */
  private boolean isReadOnly;

  TransactionTasks(
      ConnectionTransaction transaction,
      Connection target,
      DataSourceState state,
      AuditedStatements audit,
      JtaEnlistment enlistment) {
    this.transaction = transaction;
    this.target = target;
    this.rows = state.rows();
    this.jta = state.jtaTasks();
    this.audit = audit;
    this.session = transaction.session();
    this.enlistment = enlistment;
  }

  boolean isEmpty() {
    return lineage.isEmpty();
  }

  /** Unlike {@link #isEmpty}, this counts the tasks that JTA checks. */
  boolean hasAny() {
    return !lineage.isEmpty() || !managed.isEmpty();
  }

  Stream<Leadership> leaderships() {
    return lineage.with(managed).leaderships().stream();
  }

  Lineage lineage() {
    return lineage;
  }

  /** Keeps the tasks of a transaction that has outlasted a reset, or is repeated. */
  void restore(Lineage earlier) {
    lineage = earlier;
  }

  void reset() {
    lineage = Lineage.NONE;
    isReadOnly = false;
    audit.isTaskChecked = false;
  }

  /** A task that commits the work of others is checked too, as a leader would be. */
  void noteCommitter() throws SQLException {
    Lineage own = Lineage.ofWrite();
    if (!own.isEmpty()
        && (!isReadOnly || session.hasUnseenWrites())
        && (transaction.hasWork() || session.hasOpenTransaction())) {
      lineage = lineage.with(own);
    }
  }

  /** Whether a lost task's query would have a transaction without the work of anyone else. */
  boolean mayBecomeReadOnly() throws SQLException {
    return !transaction.isRefused()
        && !session.isBegunByCommand()
        && !session.isAutocommitByCommand()
        && (target.getAutoCommit() || (isEmpty() && (isReadOnly || !transaction.hasWork())));
  }

  /** Forgets the tasks, before such a query. */
  void forget() {
    lineage = Lineage.NONE;
    managed = Lineage.NONE;
  }

  /** See {@link FenceDialect#tryMakeReadOnly}. A JTA transaction may have ended unseen. */
  boolean tryMakeReadOnly() throws SQLException {
    if (!isReadOnly || enlistment.isActive()) {
      isReadOnly = rows.dialect(target).tryMakeReadOnly(target);
    }
    return isReadOnly;
  }

  void noteFailedQuery() {
    isReadOnly = false;
  }

  /**
   * Records work of the calling thread, in case that is a task. A task whose leadership has ended
   * is rejected here already.
   *
   * @param sql empty if unknown
   * @return whether this connection has to check a task at the commit
   */
  boolean note(String sql) throws SQLException {
    return note(Lineage.ofWrite(), sql);
  }

  /** Like {@link #note(String)}, for a thread whose lineage is known. */
  boolean note(Lineage own, String sql) throws SQLException {
    managed = Lineage.NONE;
    if (own.isEmpty() && lineage.isEmpty()) {
      return false;
    } else if (SqlCommands.onlyRollsBack(sql)) {
      if (!SqlCommands.endsTransaction(sql)) {
        // A refusal has removed the savepoint. PostgreSQL would be left in a failed transaction.
        transaction.requireNotRefused();
      }
      return false;
    }
    own.noteStatement(() -> SqlCommands.isPureQuery(sql));
    lineage = own.with(session.isInAutocommit() ? Lineage.NONE : lineage);
    if (lineage.isEmpty()) {
      return false;
    }
    transaction.requireNotRefused();
    try {
      lineage.leaderships().forEach(Lineage::requireValid);
    } catch (IncumbentException e) {
      ParallelStreams.noteRejection();
      if (session.isBegunByCommand()) {
        rollBackByCommand();
      }
      throw e;
    }
    if (!target.getAutoCommit() && jta.join(target, lineage)) {
      audit.isTaskChecked = true;
      managed = lineage;
      lineage = Lineage.NONE;
    }
    return !lineage.isEmpty();
  }

  /** Whether the database may be able to check one of the transaction's tasks. */
  boolean canCheck() throws SQLException {
    for (Leadership work : lineage.leaderships()) {
      if (rows.canCheck(target, work)) {
        return true;
      }
    }
    return false;
  }

  /** Checks the transaction's tasks. Close the result after the commit. */
  TaskCheck check(boolean mayWriteLater) throws SQLException {
    TaskCheck check = new TaskCheck(rows, () -> false);
    NestedWriters own = transaction.writer();
    try {
      check.check(
          target,
          lineage.leaderships().stream().filter(it -> own == null || !own.includes(it)).toList(),
          mayWriteLater);
    } catch (SQLException | RuntimeException e) {
      check.close();
      if (!target.getAutoCommit()) {
        throw ConnectionTransaction.checked(transaction.refuse(e));
      }
      if (session.isBegunByCommand()) {
        rollBackByCommand();
      }
      throw e;
    }
    if (check.isFenced()) {
      audit.taskPassed();
    }
    return check;
  }

  /** A pool does not know of this transaction, and would leave it to the next borrower. */
  private void rollBackByCommand() {
    session.rollBackByCommand();
    transaction.rolledBack();
  }

  /** Runs SQL text of a task that may commit. The check covers it up to its first commit. */
  @Nullable Object executeCommitting(List<String> commands, DriverCall call) throws Throwable {
    Lineage before = lineage;
    TaskCheck check = check(commands.size() > 1 || SqlCommands.mayBeScript(commands.getFirst()));
    Runnable report = transaction.report.prepare();
    try (check) {
      Object result = call.run();
      if (commands.stream().anyMatch(SqlCommands::commits)) {
        report.run();
      }
      return result;
    } finally {
      // A script may have started the next transaction.
      lineage = session.isInAutocommit() ? Lineage.NONE : before;
      audit.isTaskChecked = false;
    }
  }

  /** Checks the tasks of a statement that no transaction can hold, so that no lock covers it. */
  void checkNow() throws SQLException {
    check(false).close();
    audit.isTaskChecked = false;
  }

  boolean mayCommitUnseen() throws SQLException {
    return !lineage.isEmpty() && session.mayCommitUnseen();
  }

  /** For a savepoint, SQLite's driver leaves autocommit mode, unknown to a pool and to SQLite. */
  void afterSavepoint(boolean wasInAutocommit) throws SQLException {
    if (wasInAutocommit && !Lineage.current().isEmpty() && session.has(Trait.DRIVER_MISSES_ENDS)) {
      target.setAutoCommit(false);
      session.notePossibleEnd();
    }
  }

  /** Runs and commits a statement for which autocommit has been turned off. */
  @Nullable Object executeAndCommit(List<String> commands, Statement statement, DriverCall call)
      throws Throwable {
    Object result;
    try {
      result =
          commands.stream().anyMatch(SqlCommands::controlsTransaction)
              ? executeCommitting(commands, () -> audited(commands, call))
              : audited(commands, call);
    } catch (SQLException e) {
      if (!rows.dialect(target).restartIfEnded(target) && keepsPartialWork(e)) {
        transaction.noteResult(commands, statement, ChangedRows.before(e, commands));
        commitUnlocked(statement);
        throw new PartialFailure(e);
      }
      throw e;
    }
    transaction.noteResult(commands, statement, result);
    commitUnlocked(statement);
    return result;
  }

  private @Nullable Object audited(List<String> commands, DriverCall call) throws Throwable {
    try {
      return call.run();
    } finally {
      commands.forEach(sql -> audit.add(sql, false));
    }
  }

  /** In autocommit mode, what a batch or a procedure wrote before its error would be stored. */
  private boolean keepsPartialWork(SQLException error) throws SQLException {
    return session.demarcation() != Demarcation.ONE_STATEMENT
        && !transaction.isRefused()
        && !session.has(Trait.ATOMIC_CALLS)
        && !SqlStates.isConnectionLost(error)
        && !SqlStates.isRetryable(error)
        && !SqlStates.needsAutocommit(error);
  }

  /** Commits a transaction that belongs to no leadership, but possibly to tasks. */
  void commitUnlocked(Wrapper caller) throws SQLException {
    if (lineage.leaderships().size() == 1 && tryCommitWithCheck(caller)) {
      return;
    }
    TaskCheck check = lineage.isEmpty() ? null : check(false);
    // SQLite's transaction outlasts a commit that finds the file busy.
    Lineage staying = lineage;
    Runnable committed = transaction.prepareCommit();
    try (check) {
      if (caller instanceof Statement && PostgresDriver.isBehind(target)) {
        PostgresDriver.addWarnings(caller, PostgresDriver.commit(target));
      } else {
        target.commit();
      }
      staying = Lineage.NONE;
      if (check != null && check.isFenced()) {
        rows.dialect(target).confirmCommit(target);
      }
      committed.run();
    } finally {
      transaction.rolledBack();
      lineage = staying;
    }
  }

  /** Sends the commit as SQL, so it must be one that the driver and the pool would accept. */
  private boolean tryCommitWithCheck(Wrapper caller) throws SQLException {
    if (!PostgresDriver.canRecoverFromScript(target)
        || target.getAutoCommit()
        || jta.isInTransaction()
        || target.isReadOnly()
        || transaction.lock.mayBeReadOnly()) {
      return false;
    }
    Lineage staying = lineage;
    Runnable committed = transaction.prepareCommit();
    try (TaskCheck check = new TaskCheck(rows, () -> false)) {
      if (!check.tryCommit(target, lineage.leaderships().getFirst(), caller)) {
        return false;
      }
      audit.taskPassed();
      committed.run();
      return true;
    } catch (SQLException e) {
      if (PostgresDriver.isStillInTransaction(target, e)) {
        throw ConnectionTransaction.checked(transaction.refuse(e));
      }
      // The commit itself has failed, or its outcome is unknown.
      transaction.rolledBack();
      lineage = staying;
      throw e;
    }
  }

  /** A transaction manager that the fence does not know may commit what a task has left open. */
  void beforeClose() throws SQLException {
    jta.beforeClose(target);
    if (!lineage.isEmpty()
        && !transaction.isRefused()
        && !session.isGone()
        && !session.isInAutocommit()) {
      check(false).close();
    }
  }
}
