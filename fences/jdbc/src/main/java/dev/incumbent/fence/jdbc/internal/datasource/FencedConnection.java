package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.FenceOptOut;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.GeneratedResultSet;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.PoolHandle;
import dev.incumbent.fence.jdbc.internal.ResultSetDelegate;
import dev.incumbent.fence.jdbc.internal.connections.CommitActions;
import dev.incumbent.fence.jdbc.internal.connections.JtaEnlistment;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.MysqlLocators;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.internal.LocalSettings;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PgArray;

/**
 * A connection of a {@link FencedDataSource}. For each statement it decides which leadership, if
 * any, the statement belongs to, and has {@link ConnectionTransaction} check that one (S-3).
 *
 * <p>Threads: like the driver's connection, for one thread at a time.
 */
@SuppressWarnings("ReferenceEquality")
public final class FencedConnection {
  private static final Logger LOG = System.getLogger(LoggerNames.CONNECTION);

  final WatchedConnection watched;
  final Connection target;
  final ElectionRows rows;
  final ConnectionTransaction transaction;
  private final Connection fenced;
  final KeptWarnings warnings = new KeptWarnings();
  final StreamedQuery stream;
  private final SettingStatements settings;
  private final CommitActions commitActions = new CommitActions();

  /** The leadership under which the connection was borrowed. */
  private final @Nullable NestedWriters owner;

  /** The leadership of a {@code BoundDataSource}, which no thread can replace or opt out of. */
  private final @Nullable FencedWriter bound;

  private FencedConnection(
      WatchedConnection watched,
      DataSourceState state,
      AuditedStatements audit,
      JtaEnlistment enlistment,
      @Nullable Leadership bound) {
    this.watched = watched;
    this.target = watched.connection();
    this.rows = state.rows();
    this.transaction = new ConnectionTransaction(watched, state, audit, enlistment);
    this.stream = new StreamedQuery(target, transaction.session(), warnings);
    this.settings = new SettingStatements(target);
    state.transactions().add(transaction);
    this.bound = bound == null ? null : FencedWriter.of(bound);
    this.owner = lastWriter(null);
    InvocationHandler calls = watching((_, method, args) -> callConnection(method, args));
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

  public static Connection around(
      WatchedConnection target,
      DataSourceState state,
      AuditedStatements audit,
      JtaEnlistment enlistment,
      @Nullable Leadership bound) {
    return new FencedConnection(target, state, audit, enlistment, bound).fenced;
  }

  /** Whether the calling thread runs under a leadership, or has opted out of fencing. */
  public static boolean isThreadWatched() {
    return LeadershipFrame.innermost() != null || FenceOptOut.coversThread();
  }

  private InvocationHandler watching(InvocationHandler calls) {
    return (proxy, method, args) -> {
      if (owner == null && transaction.writer() == null && !isThreadWatched()) {
        try {
          return calls.invoke(proxy, method, args);
        } catch (SQLException e) {
          watched.evictIfTerminated(e);
          throw e;
        }
      }
      watched.enter();
      try {
        return calls.invoke(proxy, method, args);
      } catch (SQLException | RuntimeException e) {
        watched.noteFailure(e);
        // A pool above a bound data source drops a connection only for a fatal SQLState.
        if (bound != null && e instanceof SQLException && transaction.session().isGone()) {
          throw new SQLException(e.getMessage(), "08003", e);
        }
        throw e;
      } catch (Error e) {
        // In the fence's own statements. A closed connection may have its next borrower already.
        if (!transaction.isClosed() && !transaction.session().isGone()) {
          DriverProxy.abortIfBroken(target, e);
        }
        throw e;
      } finally {
        watched.exit();
      }
    };
  }

  /** The calling thread's leaderships, else the fallback; null if the thread has opted out. */
  private @Nullable NestedWriters threadsWriter(@Nullable NestedWriters fallback) {
    if (FenceOptOut.coversThread()) {
      return null;
    }
    LeadershipFrame current = LeadershipFrame.innermost();
    return current == null ? fallback : NestedWriters.of(current, rows::hasClaimed);
  }

  /** The leadership that a call belongs to; null if the call is not fenced. */
  private @Nullable NestedWriters writer() throws SQLException {
    return writer(owner);
  }

  /** The leadership that a call to the statement of this batch belongs to. */
  @Nullable NestedWriters writerOf(PendingBatch batch) throws SQLException {
    return writer(batch.writer == null ? owner : batch.writer);
  }

  private @Nullable NestedWriters writer(@Nullable NestedWriters fallback) throws SQLException {
    transaction.followManager();
    return lastWriter(fallback);
  }

  private @Nullable NestedWriters lastWriter(@Nullable NestedWriters fallback) {
    NestedWriters open = transaction.writer();
    NestedWriters own = threadsWriter(open == null ? fallback : open);
    NestedWriters found = own == null ? open : own;
    return bound == null ? found : NestedWriters.including(bound, found);
  }

  private @Nullable Object callConnection(Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    Object first = args == null ? null : args[0];
    if (DriverProxy.isBeyondJdbc(method)) {
      requireLockForDriver(method.getName() + "()");
      return pass(target, method, args);
    }
    if (first == LocalSettings.class) {
      return method.getName().equals("unwrap") ? settings.current() : true;
    }
    if (first == CommitActions.class) {
      return method.getName().equals("unwrap") ? commitActions : true;
    }
    settings.noteConnectionCall(method.getName(), first);
    transaction.end().noteCall(method.getName(), args != null);
    stream.beforeConnectionCall(method.getName());
    return switch (method.getName()) {
      case "equals" -> first == fenced;
      case "hashCode" -> System.identityHashCode(fenced);
      case "toString" -> (lastWriter(owner) == null ? "" : "fenced ") + target;
      case "unwrap" -> unwrap((Class<?>) Objects.requireNonNull(first));
      case "isWrapperFor" -> isWrapperFor((Class<?>) Objects.requireNonNull(first));
      case "close", "abort" -> close(method, args);
      case "commit" -> commit();
      case "setAutoCommit" -> {
        transaction.setAutoCommit(Boolean.TRUE.equals(first), writer());
        yield null;
      }
      case "rollback", "releaseSavepoint" -> {
        if (method.getName().equals("rollback")) {
          var _ = commitActions.take();
        }
        if (args == null) {
          transaction.rollback(writer() != null);
        } else {
          endSavepoint(method, args);
        }
        yield null;
      }
      case "setSavepoint" -> setSavepoint(method, args);
      case "setTransactionIsolation" -> {
        transaction.beforeIsolationChange(writer());
        yield pass(target, method, args);
      }
      default ->
          Statement.class.isAssignableFrom(method.getReturnType())
              ? statement(first instanceof String sql ? sql : "", method, args)
              : fence(pass(target, method, args));
    };
  }

  private @Nullable Object commit() throws SQLException {
    List<Runnable> actions = commitActions.take();
    transaction.commit(writer());
    actions.forEach(Runnable::run);
    return null;
  }

  private @Nullable Object close(Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    if (args == null) {
      stream.finish(true);
    }
    try {
      if (args == null && !transaction.isClosed()) {
        if (transaction.session().mayBeExposed()) {
          transaction.beforeClose(writer());
        }
        transaction.tasks.beforeClose();
      }
    } catch (IncumbentException e) {
      LOG.log(Level.WARNING, "Rolled back the open transaction of a closed connection", e);
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Rolling back a transaction that could not be checked", e);
      var _ = transaction.session().rollBackUnseenWork();
    }
    return transaction.close() ? DriverProxy.pass(target, method, args) : null;
  }

  private Object setSavepoint(Method method, @Nullable Object @Nullable [] args) throws Throwable {
    NestedWriters writer = writer();
    boolean isAutocommit = target.getAutoCommit();
    if (writer != null && isAutocommit) {
      throw refused(
          "a leader's savepoint", "in autocommit mode", "a savepoint within a transaction");
    }
    transaction.requireNotRefused();
    // A rollback to a savepoint that is older than the lock would release the lock.
    transaction.enter(writer);
    Object savepoint = Objects.requireNonNull(pass(target, method, args));
    transaction.noteSavepoint(savepoint);
    transaction.tasks.afterSavepoint(isAutocommit);
    return savepoint;
  }

  private void endSavepoint(Method method, @Nullable Object[] args) throws Throwable {
    transaction.requireNotRefused();
    if (method.getName().equals("releaseSavepoint")
        && transaction.tasks.mayCommitUnseen()
        && transaction.tasks.note("")) {
      transaction.tasks.checkNow();
    }
    var _ = pass(target, method, args);
    if (args[0] != null) {
      transaction.noteSavepointEnd(args[0], method.getName().equals("releaseSavepoint"));
    }
  }

  private Statement statement(String sql, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    if (writer() != null) {
      transaction.requireNotRefused();
      requireNoBoundary(sql);
    }
    return fence((Statement) Objects.requireNonNull(pass(target, method, args)), sql);
  }

  private Statement fence(Statement statement, String prepared) {
    return fence(statement, prepared, new PendingBatch());
  }

  Statement fence(Statement statement, String prepared, PendingBatch batch) {
    var calls = settings.observing(prepared, new StatementCalls(this, statement, prepared, batch));
    return DriverProxy.before(Statement.class, statement, watching(calls));
  }

  /** Wraps a result, so that every path back to the connection leads to the fenced one. */
  @Nullable Object fence(@Nullable Object answer) throws SQLException {
    // A failing test for an interface is slow, and no class of java.base needs one.
    if (answer == null || answer.getClass().getClassLoader() == null || answer instanceof Date) {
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
          (_, method, args) -> {
            if (method.getReturnType() == ResultSet.class) {
              stream.end();
            }
            return method.getName().equals("unwrap")
                ? unwrap(database, (Class<?>) args[0], "", this::fence)
                : fence(pass(database, method, args));
          });
    }
    return answer instanceof Blob || answer instanceof Clob || answer instanceof Array
        ? fenceValue(answer)
        : answer;
  }

  /** Most values stay the driver's own: they are copies, or the commit checks their writes. */
  private Object fenceValue(Object value) throws SQLException {
    if (MysqlLocators.isLocator(value)) {
      return DriverProxy.before(
          Object.class,
          value,
          (_, method, args) -> {
            if (method.getName().startsWith("set") || method.getName().equals("truncate")) {
              requireLockForDriver("Blob." + method.getName() + "()");
            }
            return pass(value, method, args);
          });
    }
    if (UnnamedStatements.IS_DRIVER_THERE
        && value instanceof PgArray
        && lastWriter(owner) != null) {
      return PostgresObjects.array((Array) value, this);
    }
    transaction.session().exposeLargeObject();
    return value;
  }

  /**
   * Wraps a result set. An updatable one can write even after its transaction has ended.
   *
   * @param source its statement, if the caller has one
   */
  ResultSet fence(ResultSet rows, @Nullable Statement source) {
    return fence(rows, source, false, false);
  }

  ResultSet fence(
      ResultSet rows, @Nullable Statement source, boolean mayFetch, boolean isStreamed) {
    InvocationHandler plain = (_, method, args) -> callRows(rows, source, method, args);
    InvocationHandler calls = isStreamed ? watching(stream.ending(plain)) : plain;
    return ResultSetDelegate.canReplace(rows)
        ? new GeneratedResultSet(rows, transaction::afterError, this::fence, calls)
            .interceptingNext(mayFetch)
        : DriverProxy.before(ResultSet.class, rows, calls);
  }

  private @Nullable Object callRows(
      ResultSet rows, @Nullable Statement source, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    String name = method.getName();
    if (DriverProxy.WRITES_ROW.contains(name)
        && rows.getConcurrency() == ResultSet.CONCUR_UPDATABLE) {
      stream.end();
      NestedWriters writer = writer();
      if (writer != null && target.getAutoCommit()) {
        throw updatableInAutocommit();
      }
      if (transaction.tasks.note("")
          && transaction.session().isInAutocommit()
          && transaction.tasks.canCheck()) {
        return transaction.executeAlone(
            null,
            List.of("ResultSet." + name + "()"),
            rows.getStatement(),
            true,
            () -> pass(rows, method, args));
      }
      transaction.enter(writer);
      Object answer = pass(rows, method, args);
      List<String> commands = List.of("ResultSet." + name + "()");
      transaction.audit(commands);
      transaction.noteResult(commands, rows.getStatement(), null);
      return answer;
    }
    if (name.equals("unwrap") && args != null && args[0] instanceof Class<?> type) {
      return unwrap(
          rows, type, "", it -> it instanceof ResultSet same ? fence(same, source) : null);
    }
    Object answer = pass(rows, method, args);
    return answer instanceof Statement && source != null ? source : fence(answer);
  }

  /** Calls the driver. Any call can be the first to find that a claim has ended the session. */
  @Nullable Object pass(Object driver, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    try {
      return warnings.answer(driver, method, DriverProxy.passOrAbort(target, driver, method, args));
    } catch (SQLException e) {
      throw transaction.afterError(e, DriverProxy.runsSql(method));
    }
  }

  private Object unwrap(Class<?> type) throws SQLException {
    if (type == PoolHandle.class) {
      return new PoolHandle(target);
    }
    if (writer() != null && type.isAssignableFrom(Connection.class)) {
      return fenced;
    }
    if (UnnamedStatements.IS_DRIVER_THERE
        && type == PGConnection.class
        && writer() != null
        && target.getAutoCommit()) {
      return PostgresObjects.connection(target, this);
    }
    requireLockForDriver("unwrap(" + type.getSimpleName() + ".class)");
    return AuditedDriver.around(target.unwrap(type), type, "", transaction);
  }

  /** A proxy cannot extend a class, so only a transaction's lock can fence an object of one. */
  Object unwrap(Wrapper wrapper, Class<?> type, String prepared, Wrapping wrapping)
      throws SQLException {
    Object driver = wrapper.unwrap(type);
    NestedWriters writer = writer();
    Object wrapped = writer == null ? null : wrapping.wrap(driver);
    if (wrapped != null && wrapped != driver && type.isInstance(wrapped)) {
      return wrapped;
    }
    if (writer != null && !target.getAutoCommit()) {
      transaction.enter(writer);
    }
    transaction.session().expose();
    return AuditedDriver.around(driver, type, prepared, transaction);
  }

  interface Wrapping {
    @Nullable Object wrap(Object driver) throws SQLException;
  }

  private boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isAssignableFrom(Connection.class) || target.isWrapperFor(type);
  }

  /** The driver's own API bypasses this proxy, so only a transaction's lock can cover it. */
  void requireLockForDriver(String call) throws SQLException {
    NestedWriters writer = writer();
    var _ = transaction.tasks.note("");
    transaction.session().expose();
    if (writer == null) {
      stream.end();
      return;
    }
    if (target.getAutoCommit()) {
      throw refused(
          call + " on a leader's connection",
          "in autocommit mode",
          "a call within a transaction. " + FenceRefusals.OPT_OUT);
    }
    transaction.enter(writer);
  }

  private static void requireNoBoundary(String sql) {
    if (SqlCommands.endsTransaction(sql)
        || SqlCommands.beginsTransaction(sql)
        || SqlCommands.enablesAutocommit(sql)) {
      throw refused(
          "SQL command from a leader",
          sql.strip(),
          "the equivalent method of Connection: setAutoCommit(false), commit() or" + " rollback()");
    }
  }

  /** Rejects a leader's statement or batch entry that would end the transaction. */
  void requireFenceable(String sql) throws SQLException {
    requireNoBoundary(sql);
    if (SqlCommands.setsAutocommit(sql) && target.getAutoCommit()) {
      throw refused("SQL command from a leader", sql.strip(), "Connection.setAutoCommit(false)");
    }
    if (rows.dialect(target).commitsImplicitly(sql)) {
      throw refused(
          "SQL command from a leader",
          sql.strip(),
          "a statement that does not commit implicitly (for example, DELETE instead of"
              + " TRUNCATE). "
              + FenceRefusals.OPT_OUT);
    }
  }

  /** The result set's changes would be committed before they could be checked. */
  static RejectedException updatableInAutocommit() {
    return refused("result set in autocommit mode", "updatable", "a read-only result set");
  }

  private static RejectedException refused(String what, String value, String allowed) {
    return new RejectedException(Failure.rejected(what, value, allowed));
  }
}
