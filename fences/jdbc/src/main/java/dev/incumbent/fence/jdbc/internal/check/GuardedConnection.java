package dev.incumbent.fence.jdbc.internal.check;

import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connection that the user's work sees. It rejects calls and commands that would end the
 * transaction, and so release the fence row's lock, before the work returns. Its statements return
 * this connection from {@code getConnection}. {@link FenceDialect#isStillHeld} detects what
 * bypasses it, such as an unwrapped connection or a multi-statement script.
 */
final class GuardedConnection {
  private static final Set<String> ENDS_TRANSACTION =
      Set.of("abort", "close", "commit", "setAutoCommit", "setReadOnly", "setTransactionIsolation");

  private final Connection connection;
  private final Connection guarded;
  private final Runnable onFailedStatement;

  private GuardedConnection(Connection target, Runnable onFailedStatement) {
    this.connection = target;
    this.onFailedStatement = onFailedStatement;
    this.guarded =
        (Connection)
            Proxy.newProxyInstance(
                GuardedConnection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (_, method, args) -> callConnection(target, method, args));
  }

  static Connection around(Connection target, Runnable onFailedStatement) {
    return new GuardedConnection(target, onFailedStatement).guarded;
  }

  private @Nullable Object callConnection(
      Connection target, Method method, @Nullable Object @Nullable [] args) throws Throwable {
    String name = method.getName();
    if (ENDS_TRANSACTION.contains(name) || (name.equals("rollback") && args == null)) {
      throw refused("Connection method", name);
    }
    if (name.startsWith("prepare")) {
      requireNoEnd(args);
    }
    return pass(target, method, args);
  }

  /** Unwrapping returns the driver's own object, which bypasses the guard. */
  private @Nullable Object pass(Object target, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    try {
      Object answer = DriverProxy.passOrAbort(connection, target, method, args);
      return method.getName().equals("unwrap") ? answer : guard(answer);
    } catch (SQLException e) {
      if (DriverProxy.runsSql(method)) {
        onFailedStatement.run();
      }
      throw e;
    }
  }

  /** Wraps a result, so that every path back to the connection leads to the guarded one. */
  private @Nullable Object guard(@Nullable Object answer) {
    if (answer instanceof Connection) {
      return guarded;
    }
    if (answer instanceof Statement statement) {
      return DriverProxy.before(
          Statement.class, statement, (_, method, args) -> callStatement(statement, method, args));
    }
    if (answer instanceof ResultSet rows) {
      return guard(ResultSet.class, rows);
    }
    return answer instanceof DatabaseMetaData database
        ? guard(DatabaseMetaData.class, database)
        : answer;
  }

  private <T> T guard(Class<T> kind, T target) {
    return DriverProxy.before(kind, target, (_, method, args) -> pass(target, method, args));
  }

  private @Nullable Object callStatement(
      Statement target, Method method, @Nullable Object @Nullable [] args) throws Throwable {
    String name = method.getName();
    if (name.startsWith("execute") || name.equals("addBatch")) {
      requireNoEnd(args);
    }
    return pass(target, method, args);
  }

  private static void requireNoEnd(@Nullable Object @Nullable [] args) {
    if (args != null && args[0] instanceof String sql && SqlCommands.endsTransaction(sql)) {
      throw refused("command", sql.strip());
    }
  }

  private static RejectedException refused(String what, String value) {
    return new RejectedException(
        Failure.rejected(
            what,
            value,
            "a call that does not end or alter the transaction: return to commit, or throw"
                + " to roll back"));
  }
}
