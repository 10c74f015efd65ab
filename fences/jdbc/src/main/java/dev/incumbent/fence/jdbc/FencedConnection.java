package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a {@link FencedDataSource}. For each statement it decides which leadership, if
 * any, the statement belongs to, and has {@link ConnectionTransaction} check that one (S-3).
 *
 * <p>Threads: like the driver's connection, for one thread at a time.
 */
final class FencedConnection {
  private static final Set<String> WRITES_ROW = Set.of("insertRow", "updateRow", "deleteRow");

  private final Connection target;
  private final ElectionRows rows;
  private final ConnectionTransaction transaction;
  private final Connection fenced;

  /** The leadership under which the connection was taken. */
  private final @Nullable FencedWriter owner;

  private FencedConnection(Connection target, ElectionRows rows) {
    this.target = target;
    this.rows = rows;
    this.transaction = new ConnectionTransaction(target, rows);
    rows.transactions().add(transaction);
    this.owner = threadsWriter(null);
    InvocationHandler calls = (proxy, method, args) -> callConnection(method, args);
    // Code that runs outside a leadership may cast a connection to an interface of its driver.
    this.fenced =
        owner == null
            ? DriverProxy.before(Connection.class, target, calls)
            : (Connection)
                Proxy.newProxyInstance(
                    FencedConnection.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    calls);
  }

  static Connection around(Connection target, ElectionRows rows) {
    return new FencedConnection(target, rows).fenced;
  }

  /** The calling thread's leadership, else the fallback; null if the thread has opted out. */
  private static @Nullable FencedWriter threadsWriter(@Nullable FencedWriter fallback) {
    Optional<Leadership> current = CurrentLeadership.find();
    if (FenceOptOut.covers(current)) {
      return null;
    }
    return current.isPresent() ? FencedWriter.of(current.get()) : fallback;
  }

  /** The leadership that a call belongs to; null if the call is not fenced. */
  private @Nullable FencedWriter writer() {
    return writer(owner);
  }

  private @Nullable FencedWriter writer(@Nullable FencedWriter fallback) {
    FencedWriter open = transaction.writer();
    FencedWriter own = threadsWriter(open == null ? fallback : open);
    return own == null ? open : own;
  }

  private @Nullable Object callConnection(Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    Object first = args == null ? null : args[0];
    if (!method.getDeclaringClass().getName().startsWith("java.")) {
      requireLockForDriver(method.getName() + "()");
      return pass(target, method, args);
    }
    return switch (method.getName()) {
      case "equals" -> first == fenced;
      case "hashCode" -> System.identityHashCode(fenced);
      case "toString" -> (writer() == null ? "" : "fenced ") + target;
      case "unwrap" -> unwrap((Class<?>) Objects.requireNonNull(first));
      case "isWrapperFor" -> isWrapperFor((Class<?>) Objects.requireNonNull(first));
      case "close", "abort" -> transaction.close() ? DriverProxy.pass(target, method, args) : null;
      case "commit" -> {
        transaction.commit(writer());
        yield null;
      }
      case "setAutoCommit" -> {
        transaction.setAutoCommit(Boolean.TRUE.equals(first), writer());
        yield null;
      }
      case "rollback" -> {
        if (first == null) {
          transaction.rollback(writer() != null);
        } else {
          Object unused = pass(target, method, args);
          transaction.forgetLock();
        }
        yield null;
      }
      case "setSavepoint" -> {
        // A rollback to a savepoint that is older than the lock would release the lock.
        transaction.enter(writer());
        yield pass(target, method, args);
      }
      default ->
          Statement.class.isAssignableFrom(method.getReturnType())
              ? statement(first instanceof String sql ? sql : "", method, args)
              : fence(method, pass(target, method, args));
    };
  }

  private Statement statement(String sql, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    if (writer() != null) {
      transaction.requireWhole();
      requireNoBoundary(sql);
    }
    return fence((Statement) Objects.requireNonNull(pass(target, method, args)), sql);
  }

  private Statement fence(Statement statement, String prepared) {
    return DriverProxy.before(Statement.class, statement, new StatementCalls(statement, prepared));
  }

  /** Every path from a driver's object back to its connection leads to the fenced one. */
  private @Nullable Object fence(Method asked, @Nullable Object answer) {
    if (asked.getName().equals("unwrap")) {
      return answer;
    }
    if (answer instanceof Connection) {
      return fenced;
    }
    if (answer instanceof Statement statement) {
      return fence(statement, "");
    }
    if (answer instanceof ResultSet rows) {
      return fence(rows, null);
    }
    if (answer instanceof DatabaseMetaData database) {
      return DriverProxy.before(
          DatabaseMetaData.class,
          database,
          (proxy, method, args) -> fence(method, pass(database, method, args)));
    }
    return answer;
  }

  /**
   * An updatable result set writes by itself, even after its own transaction has ended.
   *
   * @param source its statement, if the caller has that
   */
  private ResultSet fence(ResultSet rows, @Nullable Statement source) {
    return DriverProxy.before(
        ResultSet.class,
        rows,
        (proxy, method, args) -> {
          if (WRITES_ROW.contains(method.getName())
              && rows.getConcurrency() == ResultSet.CONCUR_UPDATABLE) {
            FencedWriter writer = writer();
            if (writer != null && target.getAutoCommit()) {
              throw updatableInAutocommit();
            }
            transaction.enter(writer);
          }
          Object answer = pass(rows, method, args);
          return answer instanceof Statement && source != null ? source : fence(method, answer);
        });
  }

  /** Any call can be the first to find that a claim has ended the session. */
  private @Nullable Object pass(Object driver, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    try {
      return DriverProxy.pass(driver, method, args);
    } catch (SQLException e) {
      throw transaction.afterError(e);
    }
  }

  private Object unwrap(Class<?> type) throws Exception {
    if (writer() != null && type.isAssignableFrom(Connection.class)) {
      return fenced;
    }
    requireLockForDriver("unwrap(" + type.getSimpleName() + ".class)");
    return target.unwrap(type);
  }

  private boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isAssignableFrom(Connection.class) || target.isWrapperFor(type);
  }

  /** The driver's own API bypasses this proxy, so only a transaction's lock can cover it. */
  private void requireLockForDriver(String call) throws Exception {
    FencedWriter writer = writer();
    if (writer == null) {
      return;
    }
    if (target.getAutoCommit()) {
      throw refused(
          call + " on a leader's connection",
          "in autocommit mode",
          "a call within a transaction or within FencedDataSource.withoutFence(...)");
    }
    transaction.enter(writer);
  }

  private static void requireNoBoundary(String sql) {
    if (SqlCommands.endsTransaction(sql) || SqlCommands.beginsTransaction(sql)) {
      throw refused(
          "SQL command from a leader",
          sql.strip(),
          "the equivalent method of Connection: setAutoCommit(false), commit() or" + " rollback()");
    }
  }

  /** Its changes would be committed before they could be checked. */
  private static RejectedException updatableInAutocommit() {
    return refused("result set in autocommit mode", "updatable", "a read-only result set");
  }

  private static RejectedException refused(String what, String value, String allowed) {
    return new RejectedException(Failure.rejected(what, value, allowed));
  }

  /** The calls of one statement. */
  private final class StatementCalls implements InvocationHandler {
    private final Statement statement;

    /** Its SQL text, or empty if it is not a prepared statement. */
    private final String prepared;

    /** The leadership under which the pending batch was filled; it may be executed later. */
    private @Nullable FencedWriter batchWriter;

    StatementCalls(Statement statement, String prepared) {
      this.statement = statement;
      this.prepared = prepared;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] args)
        throws Throwable {
      Object answer = call(method, args);
      return answer instanceof ResultSet rows
          ? fence(rows, (Statement) proxy)
          : fence(method, answer);
    }

    private @Nullable Object call(Method method, @Nullable Object @Nullable [] args)
        throws Throwable {
      String name = method.getName();
      String sql = args != null && args[0] instanceof String text ? text : prepared;
      if (name.startsWith("execute")) {
        FencedWriter writer = writer(batchWriter == null ? owner : batchWriter);
        if (name.endsWith("Batch")) {
          batchWriter = null;
        }
        return execute(writer, sql, method, args);
      }
      if (name.equals("addBatch")) {
        FencedWriter writer = writer();
        if (writer != null) {
          requireNoBoundary(sql);
          batchWriter = writer;
        }
      } else if (name.equals("clearBatch")) {
        batchWriter = null;
      } else if (name.equals("unwrap") && args != null && args[0] instanceof Class<?> type) {
        return unwrapStatement(type);
      }
      return pass(statement, method, args);
    }

    /** A proxy cannot stand in for a class, so only a transaction's lock can cover that. */
    private Object unwrapStatement(Class<?> type) throws Exception {
      Object driver = statement.unwrap(type);
      FencedWriter writer = writer();
      if (writer == null) {
        return driver;
      }
      if (type.isInterface() && driver instanceof Statement unwrapped) {
        return fence(unwrapped, prepared);
      }
      if (!target.getAutoCommit()) {
        transaction.enter(writer);
      }
      return driver;
    }

    private @Nullable Object execute(
        @Nullable FencedWriter writer,
        String sql,
        Method method,
        @Nullable Object @Nullable [] args)
        throws Throwable {
      if (SqlCommands.isTransactionSetting(sql)) {
        transaction.mayBeReadOnly();
        return DriverProxy.pass(statement, method, args);
      }
      if (writer == null) {
        transaction.noteUnfenced(sql);
        return DriverProxy.pass(statement, method, args);
      }
      requireNoBoundary(sql);
      if (SqlCommands.isDefinition(sql) && rows.commitsDefinitions(target)) {
        throw refused(
            "SQL command from a leader",
            sql.strip(),
            "a statement that does not commit implicitly (for example, DELETE instead of"
                + " TRUNCATE). If a stale leader can safely run it, use"
                + " FencedDataSource.withoutFence(...) or unfenced()");
      }
      if (!target.getAutoCommit()) {
        transaction.enter(writer);
        return pass(statement, method, args);
      }
      if (statement.getResultSetConcurrency() == ResultSet.CONCUR_UPDATABLE) {
        throw updatableInAutocommit();
      }
      return transaction.executeAlone(writer, statement, method, args);
    }
  }
}
