package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the calls to one statement of a {@link FencedConnection}.
 *
 * <p>Threads: like the driver's statement, for one thread at a time.
 */
final class StatementCalls implements InvocationHandler {
  final FencedConnection connection;
  final Statement statement;

  /** Its SQL text, or empty if it is not a prepared statement. */
  final String prepared;

  final PendingBatch batch;
  private final WatchedConnection watched;
  private final Connection target;
  private final ElectionRows rows;
  private final ConnectionTransaction transaction;
  private final KeptWarnings warnings;
  private final StreamedQuery stream;

  StatementCalls(
      FencedConnection connection, Statement statement, String prepared, PendingBatch batch) {
    this.connection = connection;
    this.statement = statement;
    this.prepared = prepared;
    this.batch = batch;
    this.watched = connection.watched;
    this.target = connection.target;
    this.rows = connection.rows;
    this.transaction = connection.transaction;
    this.warnings = connection.warnings;
    this.stream = connection.stream;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    if (method.getName().equals("unwrap") && args != null && args[0] instanceof Class<?> type) {
      return connection.unwrap(
          statement,
          type,
          prepared,
          it -> it instanceof Statement same ? connection.fence(same, prepared, batch) : null);
    }
    Object answer = call(method, args);
    if (answer != null && DriverProxy.isBeyondJdbc(method)) {
      transaction.session().expose();
    }
    return answer instanceof ResultSet result
        ? connection.fence(
            result, (Statement) proxy, statement.getFetchSize() != 0, stream.isOf(statement))
        : connection.fence(answer);
  }

  private @Nullable Object call(Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    String name = method.getName();
    String sql = args != null && args[0] instanceof String text ? text : prepared;
    if (stream.isOf(statement)
        && (name.startsWith("execute")
            || name.equals("close")
            || (name.equals("getMoreResults") && args == null))) {
      stream.finish(true);
    }
    if (name.startsWith("execute")) {
      stream.end();
      NestedWriters writer = connection.writerOf(batch);
      return name.endsWith("Batch")
          ? executeBatch(writer, method)
          : executeOne(writer, List.of(sql), method, args);
    }
    if (name.equals("addBatch")) {
      addBatch(sql, method, args);
      return null;
    }
    if (name.equals("clearBatch")) {
      batch.clear();
    } else if (name.equals("clearParameters")) {
      batch.hasStream = false;
    } else if (args != null && args.length > 1 && PostgresDriver.isStream(args[1])) {
      batch.hasStream = true;
    }
    return connection.pass(statement, method, args);
  }

  private void addBatch(String sql, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    NestedWriters writer = connection.writerOf(batch);
    if (writer != null) {
      transaction.requireNotRefused();
      connection.requireFenceable(sql);
      batch.writer = batch.writer == null ? writer : writer.with(batch.writer.all());
    }
    var _ = connection.pass(statement, method, args);
    batch.size++;
    if (args != null) {
      batch.commands.add(sql);
    }
  }

  /** Checks the entries again, because they may have been added outside the leadership. */
  private @Nullable Object executeBatch(@Nullable NestedWriters writer, Method method)
      throws Throwable {
    List<String> commands = new ArrayList<>(batch.commands);
    if (!prepared.isEmpty() || commands.isEmpty()) {
      commands.add(prepared);
    }
    int size = batch.size;
    List<FencedWriter> fillers = batch.fillers();
    batch.clear();
    boolean isAtomic = false;
    try {
      isAtomic = writer != null && target.getAutoCommit();
      NestedWriters checked = writer == null ? null : transaction.admitBatch(writer, fillers);
      if (transaction.tasks.note("") && writer == null) {
        return new TaskStatement(this, commands, method, null).execute(size);
      }
      return execute(checked, commands, method, null);
    } catch (SQLException | RuntimeException e) {
      // The driver still has the entries of a rejected batch, and the next call would run them.
      try {
        statement.clearBatch();
      } catch (SQLException | RuntimeException closed) {
        e.addSuppressed(closed);
      }
      throw isAtomic && e instanceof SQLException error ? AutocommitCall.undone(error, size) : e;
    }
  }

  private @Nullable Object executeOne(
      @Nullable NestedWriters writer,
      List<String> commands,
      Method method,
      @Nullable Object @Nullable [] args)
      throws Throwable {
    Lineage own = Lineage.ofWrite();
    String sql = commands.getFirst();
    if (writer == null && own.mayOnlyQuery() && SqlCommands.isPureQuery(sql)) {
      Object result = new TaskStatement(this, commands, method, args).tryQuery(own);
      if (result != null) {
        return result;
      }
    }
    boolean isTask = transaction.tasks.note(own, sql);
    return isTask && writer == null
        ? new TaskStatement(this, commands, method, args).execute(0)
        : execute(writer, commands, method, args);
  }

  @Nullable Object execute(
      @Nullable NestedWriters writer,
      List<String> commands,
      Method method,
      @Nullable Object @Nullable [] args)
      throws Throwable {
    if (writer != null) {
      transaction.requireNotRefused();
    }
    warnings.clear();
    int settings = 0;
    for (String sql : commands) {
      if (SqlCommands.isTransactionSetting(sql)) {
        transaction.beforeIsolationChange(writer);
        transaction.lock.noteSetting(sql);
        settings++;
      } else if (writer == null) {
        transaction.noteUnfenced(sql);
      } else {
        connection.requireFenceable(sql);
      }
    }
    if (writer == null && FencedConnection.isThreadWatched()) {
      watched.identifyBefore(commands.getFirst());
    } else if (writer == null && settings < commands.size()) {
      watched.noteUnwatchedStatement();
    }
    if (writer != null && settings < commands.size()) {
      return executeFenced(writer, commands, method, args);
    }
    try {
      Object result = DriverProxy.passOrAbort(target, statement, method, args);
      for (String sql : commands) {
        transaction.session().noteExecuted(sql);
      }
      transaction.noteResult(commands, statement, result);
      return result;
    } finally {
      // A batch or a script that fails may have written.
      transaction.audit(commands);
    }
  }

  private @Nullable Object executeFenced(
      NestedWriters writer,
      List<String> commands,
      Method method,
      @Nullable Object @Nullable [] args)
      throws Throwable {
    if (!target.getAutoCommit()) {
      transaction.enter(writer, commands, !method.getName().endsWith("Batch"));
      Object result = connection.pass(statement, method, args);
      transaction.noteResult(commands, statement, result);
      commands.forEach(transaction::noteExecuted);
      return result;
    }
    if (statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE) {
      throw FencedConnection.updatableInAutocommit();
    }
    Object streamed = tryStream(writer, commands.getFirst(), method, args);
    return streamed != null
        ? streamed
        : alone(method, args).execute(transaction, writer, commands, batch.hasStream);
  }

  AutocommitCall alone(Method method, @Nullable Object @Nullable [] args) throws SQLException {
    KeptWarnings kept = transaction.session().has(Trait.FETCHES_LAZILY) ? warnings : null;
    return new AutocommitCall(target, statement, method, args, kept);
  }

  /** Returns null if the statement has to run in an ordinary fenced transaction. */
  @Nullable Object tryStream(
      @Nullable NestedWriters writer, String sql, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    if (!transaction.session().has(Trait.FETCHES_LAZILY)
        || !(method.getName().equals("execute") || method.getName().equals("executeQuery"))
        || batch.hasStream
        || !stream.wouldStream(statement)
        || !SqlCommands.isSingleSelect(sql)
        || (writer != null && !transaction.mayStream(writer))) {
      return null;
    }
    return stream.tryExecute(
        statement,
        () -> {
          for (FencedWriter each : writer == null ? List.<FencedWriter>of() : writer.all()) {
            rows.take(target, each).fence().checkWithoutLock(watched);
          }
          return DriverProxy.passOrAbort(target, statement, method, args);
        });
  }
}
