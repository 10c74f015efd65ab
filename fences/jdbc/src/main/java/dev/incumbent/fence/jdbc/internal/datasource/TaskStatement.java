package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.internal.datasource.TransactionTasks.PartialFailure;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a task's statement. It chooses when to check the task, so that the check covers
 * whatever the statement commits (S-3).
 *
 * <p>Threads: not thread-safe.
 */
final class TaskStatement {
  /** The database cannot make the transaction read-only. */
  private static final class NotReadOnly extends Exception {
    private static final long serialVersionUID = 1;
  }

  private final StatementCalls calls;
  private final FencedConnection connection;
  private final ConnectionTransaction transaction;
  private final TransactionTasks tasks;
  private final List<String> commands;
  private final Method method;
  private final @Nullable Object @Nullable [] args;

  TaskStatement(
      StatementCalls calls,
      List<String> commands,
      Method method,
      @Nullable Object @Nullable [] args) {
    this.calls = calls;
    this.connection = calls.connection;
    this.transaction = connection.transaction;
    this.tasks = transaction.tasks;
    this.commands = commands;
    this.method = method;
    this.args = args;
  }

  @Nullable Object execute(int batchSize) throws Throwable {
    if (!tasks.canCheck()) {
      return runUnchecked();
    }
    FenceDialect dialect = connection.rows.dialect(connection.target);
    String sql = String.join(";\n", commands);
    boolean isDefinition = commands.stream().anyMatch(dialect::commitsImplicitly);
    boolean isControl = SqlCommands.controlsTransaction(sql);
    if (!transaction.session().isInAutocommit()) {
      return executeInTransaction(isDefinition || isControl);
    }
    boolean isOne = !SqlCommands.mayBeScript(sql);
    if (isOne
        && (isControl || SqlCommands.isTransactionSetting(sql) || SqlCommands.isPragma(sql))) {
      // It writes nothing, and would act differently in a transaction.
      return runUnchecked();
    }
    boolean canRepeat =
        !dialect.has(Trait.FAILS_AFTER_COMMITS)
            && !calls.batch.hasStream
            && (!isBatch() || calls.prepared.isEmpty());
    boolean staysOpen = isControl && SqlCommands.leavesTransactionOpen(sql);
    if (isDefinition || staysOpen || dialect.needsCheckFirst(sql, canRepeat)) {
      tasks.checkNow();
      Object result = runUnchecked();
      if (staysOpen) {
        transaction.session().demarcate(Demarcation.BEGIN_COMMAND);
      }
      return result;
    }
    if (!dialect.has(Trait.ATOMIC_CALLS) && SqlCommands.isCall(sql)) {
      // The procedure may commit by itself, before the check that follows it.
      tasks.checkNow();
    }
    connection.warnings.clear();
    Object streamed = calls.tryStream(null, sql, method, args);
    return streamed != null ? streamed : executeAlone(sql, canRepeat, batchSize);
  }

  /**
   * Runs the query of a task that {@linkplain Lineage#mayOnlyQuery may only query}, in a
   * transaction that cannot write, and so needs no check. Returns null if the caller has to reject
   * it.
   */
  @Nullable Object tryQuery(Lineage lost) throws Throwable {
    if (!tasks.mayBecomeReadOnly()
        || !connection.rows.isKnownProduct(connection.target)
        || calls.statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE) {
      return null;
    }
    tasks.forget();
    try {
      if (transaction.session().isInAutocommit()) {
        return queryAlone();
      }
      return tasks.tryMakeReadOnly() ? runUnchecked() : null;
    } catch (NotReadOnly _) {
      return null;
    } catch (SQLException e) {
      tasks.noteFailedQuery();
      if (SqlStates.isReadOnly(e)) {
        // It calls a function that writes.
        var _ = tasks.note(lost, "");
      }
      throw e;
    }
  }

  private @Nullable Object queryAlone() throws Throwable {
    connection.warnings.clear();
    Object streamed = calls.tryStream(null, commands.getFirst(), method, args);
    if (streamed != null) {
      return streamed;
    }
    try {
      return calls
          .alone(method, args)
          .after(() -> {
            if (!tasks.tryMakeReadOnly()) {
              throw new NotReadOnly();
            }
            return null;
          })
          .execute(transaction, null, commands, calls.batch.hasStream);
    } catch (PartialFailure e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private @Nullable Object executeInTransaction(boolean mayCommit) throws Throwable {
    try {
      if (tasks.mayCommitUnseen()) {
        tasks.checkNow();
      } else if (mayCommit) {
        return tasks.executeCommitting(commands, this::runUnchecked);
      }
      return runUnchecked();
    } catch (SQLException e) {
      transaction.session().noteFailure(e);
      throw e;
    }
  }

  private @Nullable Object executeAlone(String sql, boolean canRepeat, int batchSize)
      throws Throwable {
    try {
      return calls.alone(method, args).execute(transaction, null, commands, calls.batch.hasStream);
    } catch (PartialFailure e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (SQLException e) {
      List<String> parts = SqlCommands.split(sql);
      boolean hasCommitted =
          parts.stream().limit(Math.max(0, parts.size() - 1)).anyMatch(SqlCommands::commits);
      if (!SqlStates.needsAutocommit(e) || !canRepeat || hasCommitted) {
        throw isBatch() ? AutocommitCall.undone(e, batchSize) : e;
      }
      // It has been rolled back, and runs again with only the lease.
      for (String entry : isBatch() ? commands : List.<String>of()) {
        calls.statement.addBatch(entry);
      }
      var _ = tasks.note("");
      return runUnchecked();
    }
  }

  private boolean isBatch() {
    return method.getName().endsWith("Batch");
  }

  private @Nullable Object runUnchecked() throws Throwable {
    return calls.execute(null, commands, method, args);
  }
}
