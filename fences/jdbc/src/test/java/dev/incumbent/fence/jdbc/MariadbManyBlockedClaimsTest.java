package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
@Tag("mariadb")
final class MariadbManyBlockedClaimsTest extends ManyBlockedClaimsContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  DataSource limitedUser() throws SQLException {
    DataSource user = database().user("healthy");
    database().run("GRANT PROCESS ON *.* TO healthy");
    return user;
  }

  /** The server's cached view can show whom a pooled connection waited for in an earlier claim. */
  @Test
  void claimsOutlastAStaleViewOfTheLocks() throws Exception {
    try (Connection earlier = database().dataSource().getConnection()) {
      String stale =
          "SELECT " + database().sessionId(earlier) + " FROM (SELECT ? a, ? b, ? c) unused";
      AtomicInteger staleReads = new AtomicInteger(16);
      UnaryOperator<String> rewrite =
          sql ->
              sql.contains("INNODB_LOCK_WAITS") && staleReads.decrementAndGet() >= 0 ? stale : sql;

      assertClaimsAllThrough(rewriting(DataSource.class, database().dataSource(), rewrite));

      assertThat(staleReads).hasNegativeValue();
    }
  }

  @Test
  void aClaimWhoseHolderSurvivesGivesUpItsTurn() throws Exception {
    try (Connection newest = database().dataSource().getConnection()) {
      int first = database().sessionId(newest);
      UnaryOperator<String> spare =
          sql ->
              sql.matches("KILL [0-9]+") && Integer.parseInt(sql.substring(5)) < first
                  ? "DO 0"
                  : sql;

      assertBlockedClaimsLeaveRoom(rewriting(DataSource.class, database().dataSource(), spare));
    }
  }

  private static <T> T rewriting(Class<T> type, Object target, UnaryOperator<String> rewrite) {
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (arguments != null && arguments[0] instanceof String sql) {
            arguments[0] = rewrite.apply(sql);
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            return returned == Connection.class || returned == Statement.class
                ? rewriting(returned, result, rewrite)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(Scene.class.getClassLoader(), new Class<?>[] {type}, calls));
  }
}
