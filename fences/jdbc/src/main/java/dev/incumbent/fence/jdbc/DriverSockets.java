package dev.incumbent.fence.jdbc;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;

/**
 * Closes the socket on which another thread waits, without contacting a server.
 *
 * <p>{@link Connection#abort} does not always do that. In MariaDB's driver, and in MySQL's with
 * several hosts, it waits for the blocked thread. MariaDB's also sends {@code KILL} to the
 * database's address, where the id may now belong to a session of the new primary.
 */
final class DriverSockets {
  /** These lead to the socket in MariaDB's driver, and to one host's connection in MySQL's. */
  private static final Set<String> FIELDS =
      Set.of("client", "currentClient", "socket", "thisAsProxy", "currentConnection");

  private DriverSockets() {}

  /** The driver's own connection, below a pool's. */
  static Connection physical(Connection connection) throws SQLException {
    return !isOfDriver(behindProxy(connection).getClass())
            && connection.isWrapperFor(Connection.class)
        ? Objects.requireNonNullElse(connection.unwrap(Connection.class), connection)
        : connection;
  }

  /** Whether the driver's connection is handed out as it is, and so was probably just opened. */
  static boolean isUnpooled(Connection connection) {
    return isOfDriver(behindProxy(connection).getClass())
        || connection.getClass().getName().equals("org.postgresql.jdbc.PgConnection");
  }

  static boolean cancelsById(Connection physical) {
    return isOfDriver(behindProxy(physical).getClass());
  }

  static void close(Connection physical) throws SQLException, IOException, IllegalAccessException {
    Object inner = innermost(physical);
    if (inner instanceof Socket socket) {
      socket.close();
    } else {
      (inner instanceof Connection single ? single : physical).abort(Runnable::run);
    }
  }

  private static Object innermost(Object outer) throws IllegalAccessException {
    Object owner = behindProxy(outer);
    for (Class<?> type = owner.getClass(); isOfDriver(type); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (FIELDS.contains(field.getName())) {
          field.setAccessible(true);
          return innermost(field.get(owner));
        }
      }
    }
    return outer;
  }

  private static Object behindProxy(Object object) {
    return Proxy.isProxyClass(object.getClass()) ? Proxy.getInvocationHandler(object) : object;
  }

  private static boolean isOfDriver(Class<?> type) {
    return type.getName().startsWith("org.mariadb.") || type.getName().startsWith("com.mysql.");
  }
}
