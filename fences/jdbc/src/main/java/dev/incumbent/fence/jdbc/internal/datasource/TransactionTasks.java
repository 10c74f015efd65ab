package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.ParallelStreams;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.H2FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.PostgresFenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.dialects.SqliteFenceDialect;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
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

  /** What the tasks remember, until the transaction is reset. */
  Lineage lineage = Lineage.NONE;

  /** What the latest statement's task remembers, if its JTA transaction checks that instead. */
  Lineage managed = Lineage.NONE;

  /**
   * SQL text has turned autocommit on, unnoticed by the driver. Until the driver's mode changes.
   */
  boolean isAutocommitByCommand;

  /** A transaction may have ended unknown to the driver, which then starts no other. Likewise. */
  boolean mayHaveEndedUnseen;

  TransactionTasks(
      ConnectionTransaction transaction,
      Connection target,
      DataSourceState state,
      AuditedStatements audit,
      DriverSession session) {
    this.transaction = transaction;
    this.target = target;
    this.rows = state.rows();
    this.jta = state.jtaTasks();
    this.audit = audit;
    this.session = session;
  }

  boolean isEmpty() {
    return lineage.isEmpty();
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
    if ((own.isEmpty() && lineage.isEmpty()) || SqlCommands.onlyRollsBack(sql)) {
      return false;
    }
    own.noteStatement(() -> SqlCommands.isPureQuery(sql));
    lineage = own.with(transaction.isInAutocommit() ? Lineage.NONE : lineage);
    if (lineage.isEmpty()) {
      return false;
    }
    transaction.requireNotRefused();
    try {
      lineage.leaderships().forEach(Lineage::requireValid);
    } catch (IncumbentException e) {
      ParallelStreams.noteRejection();
      if (transaction.isBegunByCommand()) {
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
      if (transaction.isBegunByCommand()) {
        rollBackByCommand();
      }
      throw e;
    }
    if (check.isFenced()) {
      audit.isTaskChecked = true;
      audit.locked();
    }
    return check;
  }

  /** A pool does not know of this transaction, and would leave it to the next borrower. */
  private void rollBackByCommand() {
    session.rollBackByCommand();
    audit.rolledBack();
    transaction.reset();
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
      lineage = transaction.isInAutocommit() ? Lineage.NONE : before;
      audit.isTaskChecked = false;
    }
  }

  /** Checks the tasks of a statement that no transaction can hold, so that no lock covers it. */
  void checkNow() throws SQLException {
    check(false).close();
    audit.isTaskChecked = false;
  }

  /**
   * Whether each statement of a task may commit by itself, although the driver's autocommit is off.
   */
  boolean mayCommitUnseen() throws SQLException {
    if (lineage.isEmpty() || !(isAutocommitByCommand || mayHaveEndedUnseen)) {
      return false;
    }
    FenceDialect dialect = rows.dialect(target);
    return isAutocommitByCommand
        || dialect instanceof SqliteFenceDialect
        || (transaction.demarcation() == Demarcation.BEGIN_COMMAND
            && !(dialect instanceof PostgresFenceDialect));
  }

  /** For a savepoint, SQLite's driver leaves autocommit mode, unknown to a pool and to SQLite. */
  void afterSavepoint(boolean wasInAutocommit) throws SQLException {
    if (wasInAutocommit
        && !Lineage.current().isEmpty()
        && rows.dialect(target) instanceof SqliteFenceDialect) {
      target.setAutoCommit(false);
      mayHaveEndedUnseen = true;
    }
  }

  /** An error can end a transaction, unknown to SQLite's driver, and to any after a BEGIN. */
  void noteFailure(SQLException error) {
    try {
      if (!(rows.dialect(target) instanceof SqliteFenceDialect sqlite)) {
        mayHaveEndedUnseen = true;
      } else if (!sqlite.survives(target)) {
        mayHaveEndedUnseen = true;
        UnnamedStatements.execute(target, "ROLLBACK");
      }
    } catch (SQLException e) {
      error.addSuppressed(e);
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
      boolean isOpen =
          !(rows.dialect(target) instanceof SqliteFenceDialect sqlite) || sqlite.survives(target);
      if (isOpen && keepsPartialWork(e)) {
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
    return transaction.demarcation() != Demarcation.ONE_STATEMENT
        && !transaction.isRefused()
        && !(rows.dialect(target) instanceof PostgresFenceDialect)
        && !SqlStates.isConnectionLost(error)
        && !SqlStates.isRetryable(error)
        && !SqlStates.needsAutocommit(error);
  }

  /** Commits a transaction that belongs to no leadership, but possibly to tasks. */
  void commitUnlocked(Wrapper caller) throws SQLException {
    TaskCheck check = lineage.isEmpty() ? null : check(false);
    // SQLite's transaction outlasts a commit that finds the file busy.
    Lineage staying = lineage;
    Runnable report = transaction.report.prepare();
    try (check) {
      if (caller instanceof Statement && PostgresDriver.isBehind(target)) {
        PostgresDriver.addWarnings(caller, PostgresDriver.commit(target));
      } else {
        target.commit();
      }
      staying = Lineage.NONE;
      if (check != null && check.isFenced() && rows.dialect(target) instanceof H2FenceDialect h2) {
        h2.requireAlive(target);
      }
      audit.committed(false);
      report.run();
    } finally {
      audit.rolledBack();
      transaction.reset();
      lineage = staying;
    }
  }

  /** A transaction manager that the fence does not know may commit what a task has left open. */
  void beforeClose() throws SQLException {
    jta.beforeClose(target);
    if (!lineage.isEmpty()
        && !transaction.isRefused()
        && !session.isGone()
        && !transaction.isInAutocommit()) {
      check(false).close();
    }
  }
}
