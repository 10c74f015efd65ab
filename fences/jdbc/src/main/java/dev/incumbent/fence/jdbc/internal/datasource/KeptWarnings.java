package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The warnings of a connection's last statement in autocommit mode. The drivers of MySQL and
 * MariaDB fetch warnings on demand, and by then the fence's commit has cleared them.
 *
 * <p>Threads: not thread-safe.
 */
final class KeptWarnings {
  private @Nullable SQLWarning kept;

  /** MySQL's driver reports them on statements. MariaDB's does on any object, but only once. */
  private boolean isMysqlDriver;

  void keep(Statement statement, Connection connection) throws SQLException {
    Connection driver = DriverConnections.physical(connection);
    isMysqlDriver = DriverProxy.isOf("com.mysql.", driver);
    kept = !isMysqlDriver || mayHaveAny(driver) ? statement.getWarnings() : null;
  }

  /** Returns the driver's answer to a call, or the kept warnings if the call asks for them. */
  @Nullable Object answer(Object driver, Method method, @Nullable Object answer) {
    if (kept == null
        || !method.getName().endsWith("Warnings")
        || (isMysqlDriver && !(driver instanceof Statement))) {
      return answer;
    }
    SQLWarning asked = method.getName().equals("getWarnings") ? kept : null;
    kept = isMysqlDriver ? asked : null;
    return asked;
  }

  void clear() {
    kept = null;
  }

  /** MySQL's driver would ask the server even if that has reported no warnings. */
  private static boolean mayHaveAny(Connection driver) {
    Object found = driver;
    try {
      for (String getter : List.of("getSession", "getProtocol", "getWarningCount")) {
        found = found.getClass().getMethod(getter).invoke(found);
      }
      return !found.equals(0);
    } catch (ReflectiveOperationException _) {
      return true;
    }
  }
}
