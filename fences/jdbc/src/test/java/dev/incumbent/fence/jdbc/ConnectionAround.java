package dev.incumbent.fence.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A connection of which one method does something else, or something more. */
final class ConnectionAround {
  /** What it does instead, given the real connection. */
  @FunctionalInterface
  interface Replacement {
    @Nullable Object call(Connection connection) throws Exception;
  }

  /** What is done first, given the real connection. */
  @FunctionalInterface
  interface Prelude {
    void run(Connection connection) throws SQLException;
  }

  private ConnectionAround() {}

  static Connection replacing(String name, Connection connection, Replacement replacement) {
    return proxy(
        Connection.class,
        (method, args) ->
            method.getName().equals(name)
                ? replacement.call(connection)
                : invoke(connection, method, args));
  }

  /** Runs the prelude just before each commit, called or prepared as a statement. */
  static Connection beforeCommit(Connection connection, Prelude prelude) {
    return proxy(
        Connection.class,
        (method, args) -> {
          if (method.getName().equals("commit")
              || (args != null && args[0] instanceof String sql && sql.endsWith("; COMMIT"))) {
            prelude.run(connection);
          }
          return invoke(connection, method, args);
        });
  }

  /** Runs the prelude just before a plain statement with this text is executed. */
  static Connection beforeStatement(Connection connection, String sql, Prelude prelude) {
    return replacing(
        "createStatement",
        connection,
        it -> {
          Statement statement = it.createStatement();
          return proxy(
              Statement.class,
              (method, args) -> {
                if (args != null && sql.equals(args[0])) {
                  prelude.run(connection);
                }
                return invoke(statement, method, args);
              });
        });
  }

  /** Runs the prelude just before a prepared statement that starts with this text is executed. */
  static Connection beforePrepared(Connection connection, String start, Prelude prelude) {
    return proxy(
        Connection.class,
        (method, args) -> {
          Object result = invoke(connection, method, args);
          if (args == null || !(args[0] instanceof String sql) || !sql.startsWith(start)) {
            return result;
          }
          return proxy(
              PreparedStatement.class,
              (call, values) -> {
                if (call.getName().startsWith("execute")) {
                  prelude.run(connection);
                }
                return invoke(result, call, values);
              });
        });
  }

  /** Counts the result sets that were obtained through the target and not closed. */
  static <T> T countingResultSets(Class<T> type, Object target, AtomicInteger open) {
    return proxy(
        type,
        (method, args) -> {
          Object result = invoke(target, method, args);
          Class<?> returned = method.getReturnType();
          if (type == ResultSet.class && method.getName().equals("close")) {
            open.decrementAndGet();
          } else if (result != null && returned == ResultSet.class) {
            open.incrementAndGet();
            return countingResultSets(returned, result, open);
          }
          return Statement.class.isAssignableFrom(returned)
              ? countingResultSets(returned, result, open)
              : result;
        });
  }

  /** Changes the SQL that is sent through the target, or through its connections and statements. */
  static <T> T rewriting(Class<T> type, Object target, UnaryOperator<String> rewrite) {
    return proxy(
        type,
        (method, args) -> {
          if (args != null && args[0] instanceof String sql) {
            args[0] = rewrite.apply(sql);
          }
          Object result = invoke(target, method, args);
          Class<?> returned = method.getReturnType();
          return result != null && (returned == Connection.class || returned == Statement.class)
              ? rewriting(returned, result, rewrite)
              : result;
        });
  }

  /** A call without its proxy. */
  @FunctionalInterface
  private interface Call {
    @Nullable Object answer(Method method, @Nullable Object @Nullable [] args) throws Throwable;
  }

  private static <T> T proxy(Class<T> type, Call call) {
    return type.cast(
        Proxy.newProxyInstance(
            ConnectionAround.class.getClassLoader(),
            new Class<?>[] {type},
            (_, method, args) -> call.answer(method, args)));
  }

  private static @Nullable Object invoke(
      @Nullable Object target, Method method, @Nullable Object @Nullable [] args) throws Throwable {
    try {
      return method.invoke(target, args);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
