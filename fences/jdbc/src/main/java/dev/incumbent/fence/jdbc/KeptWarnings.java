package dev.incumbent.fence.jdbc;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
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
  private @Nullable SQLWarning ofStatement;
  private @Nullable SQLWarning ofConnection;

  void keep(Statement statement, Connection connection) throws SQLException {
    ofStatement = mayHaveAny(connection) ? statement.getWarnings() : null;
    ofConnection = ofStatement == null ? null : connection.getWarnings();
  }

  /** Returns the driver's answer to a call, or the kept warnings if the call asks for them. */
  @Nullable Object answer(Object driver, Method method, @Nullable Object answer) {
    if (ofStatement != null && method.getName().equals("clearWarnings")) {
      clear();
    }
    if (ofStatement == null || !method.getName().equals("getWarnings")) {
      return answer;
    }
    return driver instanceof Statement ? ofStatement : ofConnection;
  }

  void clear() {
    ofStatement = null;
    ofConnection = null;
  }

  /** MySQL's driver would ask the server even if that has reported no warnings. */
  private static boolean mayHaveAny(Connection connection) {
    Object found = DriverConnections.physical(connection);
    if (!DriverProxy.isOf("com.mysql.", found)) {
      return true;
    }
    try {
      for (String getter : List.of("getSession", "getProtocol", "getWarningCount")) {
        found = found.getClass().getMethod(getter).invoke(found);
      }
      return !found.equals(0);
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }
}
