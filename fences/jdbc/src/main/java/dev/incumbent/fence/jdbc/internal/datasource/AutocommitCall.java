package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a leader's or a task's statement in autocommit mode. It runs in a transaction of
 * the fence, and this class makes up for what the driver does differently there.
 *
 * <p>On MySQL and MariaDB, a single data statement needs no marker. It ends its transaction only by
 * failing, because triggers and functions can neither commit nor handle a deadlock. Batches,
 * scripts and procedure calls keep the savepoint.
 */
final class AutocommitCall {
  private final Connection target;
  private final Statement statement;
  private final Method method;
  private final @Nullable Object @Nullable [] args;
  private final @Nullable KeptWarnings warnings;
  private DriverCall first = () -> null;
  private boolean mayRetry;

  /**
   * @param warnings null if the driver keeps them itself
   */
  AutocommitCall(
      Connection target,
      Statement statement,
      Method method,
      @Nullable Object @Nullable [] args,
      @Nullable KeptWarnings warnings) {
    this.target = target;
    this.statement = statement;
    this.method = method;
    this.args = args;
    this.warnings = warnings;
  }

  /** Adds a step that precedes the statement in its transaction. */
  AutocommitCall after(DriverCall step) {
    first = step;
    return this;
  }

  /** Retries once if a prepared plan is outdated, as PostgreSQL's driver does in this mode. */
  @Nullable Object execute(
      ConnectionTransaction transaction,
      @Nullable NestedWriters writer,
      List<String> commands,
      boolean hasStream)
      throws Throwable {
    boolean isBatch = method.getName().endsWith("Batch");
    // A batch can continue after a deadlock, in a new transaction.
    boolean isData = !isBatch && SqlCommands.isDataStatement(commands.getFirst());
    mayRetry =
        !isBatch
            && !hasStream
            && PostgresDriver.isBehind(target)
            && !SqlCommands.mayBeScript(commands.getFirst());
    Lineage tasks = transaction.tasks.lineage();
    try {
      return transaction.executeAlone(writer, commands, statement, isData, this::run);
    } catch (SQLException e) {
      if (!mayRetry || !PostgresDriver.wouldRetry(target, e)) {
        throw writer != null && SqlStates.needsAutocommit(e) ? FenceRefusals.needsAutocommit(e) : e;
      }
    }
    mayRetry = false;
    transaction.tasks.restore(tasks);
    return transaction.executeAlone(writer, commands, statement, isData, this::run);
  }

  private @Nullable Object run() throws Throwable {
    var _ = first.run();
    Object result;
    if (mayRetry && DriverProxy.isOf(ApplicationPool.HIKARI_PACKAGE, statement)) {
      // HikariCP would close the connection if it saw the error of an outdated plan.
      result = DriverProxy.passOrAbort(target, statement.unwrap(Statement.class), method, args);
      result = result instanceof ResultSet ? statement.getResultSet() : result;
    } else {
      result = DriverProxy.passOrAbort(target, statement, method, args);
    }
    // Only the commit can fail from here on.
    mayRetry = false;
    if (warnings != null) {
      warnings.keep(statement, target);
    }
    return result;
  }

  /** The error of a batch that the fence has rolled back. */
  static SQLException undone(SQLException error, int size) {
    boolean hasCounts = error instanceof BatchUpdateException;
    if (!hasCounts && error.getSQLState() == null) {
      // SQLite's driver reports no counts.
      return error;
    }
    long[] counts = new long[size];
    Arrays.fill(counts, Statement.EXECUTE_FAILED);
    SQLException undone =
        new BatchUpdateException(
            error.getMessage(),
            error.getSQLState(),
            error.getErrorCode(),
            counts,
            hasCounts ? error.getCause() : error);
    undone.setNextException(hasCounts ? error.getNextException() : error);
    Arrays.stream(error.getSuppressed()).forEach(undone::addSuppressed);
    return undone;
  }
}
