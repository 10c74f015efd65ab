package dev.incumbent.lab.bench.candidate;

import dev.incumbent.fence.jdbc.DriverDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The smallest pool: it returns the same connection every time.
 *
 * <p>Not thread-safe.
 */
final class SingleConnectionDataSource extends DriverDataSource {
  private @Nullable Connection connection;

  SingleConnectionDataSource(String url, String user, String password) {
    super(url, user, password);
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (connection == null) {
      connection = ignoringClose(super.getConnection());
    }
    return connection;
  }

  private static Connection ignoringClose(Connection delegate) {
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, arguments) -> {
              if (method.getName().equals("close")) {
                return null;
              }
              try {
                return method.invoke(delegate, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
