package dev.incumbent.spring.internal.datasource;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.internal.lineage.FenceOptOut;
import dev.incumbent.fence.jdbc.ProtectedTable;
import dev.incumbent.spring.internal.TestTransactions;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/**
 * Lets a test without a fence write to protected tables. Its in-memory coordinator has no grant
 * that their triggers would accept, so the transaction of a permitted leadership opts out of them.
 * So does that of a {@code @Transactional} test, which an ORM flushes after the leadership.
 *
 * <p>The tables are looked up once, after the migrations. If there are none, this changes nothing.
 */
@SuppressWarnings("ReferenceEquality")
final class TestTableAccess {
  private static final String FAILED_TRANSACTION = "25P02";

  private final DataSource pool;
  private volatile List<String> scopes = List.of();

  TestTableAccess(DataSource pool) {
    this.pool = pool;
  }

  void findTables() {
    try (Connection connection = pool.getConnection()) {
      if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
        scopes =
            ProtectedTable.list(connection).stream().flatMap(it -> it.scopes().stream()).toList();
      }
    } catch (SQLException | RuntimeException e) {
      // A test need not have a working database.
      System.getLogger(TestTableAccess.class.getName())
          .log(Level.DEBUG, "The protected tables could not be listed", e);
    }
  }

  DataSource dataSource() {
    return scopes.isEmpty() ? pool : wrap(DataSource.class, pool);
  }

  /** Wraps a data source, its connections and their statements. */
  private <T> T wrap(Class<T> type, Object target) {
    InvocationHandler calls =
        (proxy, method, args) -> {
          if (method.getName().equals("equals")) {
            return proxy == args[0];
          }
          if (target instanceof Statement statement
              && method.getName().startsWith("execute")
              && isPermitted()) {
            return execute(statement, method, args);
          }
          Object result = AopUtils.invokeJoinpointUsingReflection(target, method, args);
          Class<?> returned = method.getReturnType();
          return returned == Connection.class || Statement.class.isAssignableFrom(returned)
              ? wrap(returned, Objects.requireNonNull(result))
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private boolean isPermitted() {
    String election = CurrentLeadership.find().map(it -> it.election().value()).orElse("");
    String group = election.replaceFirst("(?<=/shard/|/lock/|queue/member/)[0-9]+\\z", "");
    if (scopes.contains(election) || scopes.contains(group)) {
      return !FenceOptOut.coversThread();
    }
    return TestTransactions.isActive();
  }

  /** Always in a transaction, because a session's setting could reach a pooler's other clients. */
  private static @Nullable Object execute(Statement statement, Method method, Object[] args)
      throws Throwable {
    Connection connection = statement.getConnection();
    boolean isAutocommit = connection.getAutoCommit();
    if (isAutocommit) {
      statement.setFetchSize(0); // The commit would close a cursor.
      connection.setAutoCommit(false);
    }
    try {
      optOut(connection);
      return AopUtils.invokeJoinpointUsingReflection(statement, method, args);
    } finally {
      if (isAutocommit && !connection.isClosed()) {
        end(connection);
      }
    }
  }

  private static void optOut(Connection connection) throws SQLException {
    try (Statement setting = connection.createStatement()) {
      setting.execute("SET LOCAL incumbent.bypass = on");
    } catch (SQLException e) {
      // The application's statement may be the rollback.
      if (!FAILED_TRANSACTION.equals(e.getSQLState())) {
        throw e;
      }
    }
  }

  /** As SQL, the commit of a failed transaction is a rollback without a second error. */
  private static void end(Connection connection) throws SQLException {
    try (Statement commit = connection.createStatement()) {
      commit.execute("COMMIT");
    } finally {
      connection.setAutoCommit(true);
    }
  }
}
