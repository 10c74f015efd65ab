package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.internal.GeneratedResultSet;
import dev.incumbent.fence.jdbc.internal.ResultSetDelegate;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultSetDelegateTest {
  private final List<String> intercepted = new ArrayList<>();

  @Test
  void forwardsEveryMethodWithItsArguments() throws Exception {
    for (Method method : ResultSet.class.getMethods()) {
      List<String> received = new ArrayList<>();
      Object result = sample(method.getReturnType(), 9);
      ResultSet rows =
          around(
              (_, called, args) -> {
                received.add(called + Arrays.toString(args == null ? new Object[0] : args));
                return result;
              },
              (error, _) -> error);

      assertThat(method.invoke(rows, arguments(method))).isEqualTo(result);
      assertThat(received).containsExactly(method + Arrays.toString(arguments(method)));
    }
    assertThat(intercepted)
        .contains("insertRow", "updateRow", "deleteRow", "updateObject", "unwrap", "getStatement")
        .contains("getBlob", "getClob", "getNClob", "getArray", "getRef", "getSQLXML")
        .doesNotContain("next", "wasNull", "getInt", "getString", "getTimestamp", "getObject");
  }

  @Test
  void mapsEveryErrorThatTheHandlerDoesNotSee() {
    SQLException original = new SQLException("original");
    for (Exception mapped : List.of(new SQLException("mapped"), new IllegalStateException())) {
      for (Method method : ResultSet.class.getMethods()) {
        intercepted.clear();
        ResultSet rows =
            around(
                (_, _, _) -> {
                  throw original;
                },
                (error, ranSql) -> {
                  assertThat((Throwable) error).isSameAs(original);
                  assertThat(ranSql).isEqualTo(method.getName().equals("next"));
                  return mapped;
                });

        assertThatThrownBy(() -> method.invoke(rows, arguments(method)))
            .cause()
            .isSameAs(intercepted.isEmpty() ? mapped : original);
      }
    }
  }

  @Test
  void readsAPoolsRowsDirectlyAndWrapsNestedResults() throws SQLException {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl("jdbc:h2:mem:");
      try (Connection connection = FencedDataSource.of(pool).getConnection();
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("SELECT 7, ROW(1, 2) AS pair")) {
        assertThat(rows).isInstanceOf(ResultSetDelegate.class);
        assertThat(rows.getClass()).isPublic();
        assertThat(rows.next()).isTrue();
        assertThat(rows.getInt(1)).isEqualTo(7);
        assertThat(rows.getStatement()).isSameAs(statement);
        assertThat(rows.getObject(2)).isInstanceOf(ResultSetDelegate.class);
        assertThat(rows.getObject("pair", ResultSet.class)).isInstanceOf(ResultSetDelegate.class);
      }
    }
  }

  @Test
  void keepsTheOtherInterfacesOfADriversResultSet() throws SQLException {
    DriverDataSource driver = new DriverDataSource("jdbc:sqlite::memory:", "", "");
    try (Connection connection = FencedDataSource.of(driver).getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT 1, 2")) {
      assertThat(((ResultSetMetaData) rows).getColumnCount()).isEqualTo(2);
    }
  }

  private ResultSet around(InvocationHandler driver, ResultSetDelegate.ErrorMapper errors) {
    Class<?>[] types = {ResultSet.class};
    Object target = Proxy.newProxyInstance(getClass().getClassLoader(), types, driver);
    return new GeneratedResultSet(
        (ResultSet) target,
        errors,
        value -> value,
        (_, method, args) -> {
          intercepted.add(method.getName());
          return DriverProxy.pass(target, method, args);
        });
  }

  private static Object[] arguments(Method method) {
    Object[] arguments = new Object[method.getParameterCount()];
    Arrays.setAll(arguments, i -> sample(method.getParameterTypes()[i], i + 1));
    return arguments;
  }

  private static Object sample(Class<?> type, int number) {
    if (type == int.class || type == Object.class) {
      return number;
    }
    if (type == String.class) {
      return "text " + number;
    }
    return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
  }
}
