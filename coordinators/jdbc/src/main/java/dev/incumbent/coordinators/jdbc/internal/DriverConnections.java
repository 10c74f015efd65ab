package dev.incumbent.coordinators.jdbc.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;

/**
 * Unwraps, aborts and discards connections, without contacting a server.
 *
 * <p>{@link Connection#abort} is not enough. Agroal 2 never gets an aborted connection back, and
 * other pools lend it again. Over TLS it waits for a blocked writer. MariaDB's driver sends {@code
 * KILL} to the database's address, where the id may now belong to a session of another server.
 *
 * <p>Threads: only the borrower may call {@link #discard}. No method throws an exception.
 */
@SuppressWarnings("ReferenceEquality")
public final class DriverConnections {
  public static final String TWO_DRIVERS =
      "PostgreSQL's driver is in both the container and the application";
  public static final String KEEP_ONE_DRIVER =
      "Remove it from the WAR, for example with Maven's scope 'provided'.";

  private static final Logger LOG = System.getLogger(DriverConnections.class.getName());
  private static final int MAX_LAYERS = 10;
  private static final String MYSQL = "com.mysql.";
  private static final String MARIADB = "org.mariadb.";
  private static final String POSTGRESQL = "org.postgresql.jdbc.";

  /** MySQL's is first: a busy multi-host connection blocks unwrapping to any other type. */
  private static final List<String> DRIVERS =
      List.of(
          MYSQL + "cj.jdbc.JdbcConnection",
          POSTGRESQL + "PgConnection",
          MARIADB + "jdbc.Connection",
          MARIADB + "jdbc.MariaDbConnection",
          "org.h2.jdbc.JdbcConnection",
          "org.sqlite.SQLiteConnection");

  /** The drivers' fields that lead to the socket. If an object has several, the first counts. */
  private static final List<String> FIELDS =
      List.of(
          ("mysqlSocket socket socketConnection pgStream queryExecutor protocol currentClient client"
                  + " session currentConnection thisAsProxy mc connection")
              .split(" "));

  private DriverConnections() {}

  /** The driver's own connection, or the innermost wrapper that can be reached. */
  public static Connection physical(Connection connection) {
    Connection outer = connection;
    for (int layer = 0; layer < MAX_LAYERS && !isUnpooled(outer); layer++) {
      Connection inner = below(outer);
      if (inner == outer) {
        break;
      }
      outer = inner;
    }
    return outer;
  }

  /** DBCP and P6Spy return themselves unless they are asked for the driver's type. */
  private static Connection below(Connection outer) {
    try {
      Connection inner = Objects.requireNonNullElse(outer.unwrap(Connection.class), outer);
      return inner != outer
          ? inner
          : DRIVERS.stream()
              .flatMap(type -> OptionalTypes.unwrap(outer, type).stream())
              .map(Connection.class::cast)
              .findFirst()
              .orElse(outer);
    } catch (SQLException | RuntimeException _) {
      return outer;
    }
  }

  /** Whether it is a network driver's own connection, which was probably opened for its caller. */
  public static boolean isUnpooled(Connection connection) {
    return isOf(connection, POSTGRESQL) || isOf(connection, MYSQL) || isOf(connection, MARIADB);
  }

  /** Whether a container's pool uses another copy of PostgreSQL's driver than this class sees. */
  public static boolean hasOtherDriver(Connection connection) {
    String name = POSTGRESQL + "PgConnection";
    try {
      ClassLoader pools = physical(connection).getClass().getClassLoader();
      return Class.forName(name, false, pools) != Class.forName(name);
    } catch (ClassNotFoundException _) {
      return false;
    }
  }

  /** The connection id from the handshake of a MySQL or MariaDB server, or of a proxy before it. */
  public static Optional<Long> findSessionId(Connection connection) {
    Connection physical = physical(connection);
    Object owner = physical;
    for (String field : List.of("thisAsProxy", "currentConnection")) {
      owner = OptionalTypes.read(behindProxy(owner), field).orElse(owner);
    }
    try {
      String getter = isOf(physical, MARIADB) ? "getThreadId" : "getId";
      return Optional.of(((Number) OptionalTypes.call(owner, getter)).longValue());
    } catch (SQLException | RuntimeException _) {
      return Optional.empty();
    }
  }

  /** Whether {@link #abort} can reach the connection's socket. */
  public static boolean hasSocket(Connection connection) {
    return findSocket(physical(connection)).isPresent();
  }

  /** The port of this end of the connection's socket; −1 if it is unknown. */
  public static int localPort(Connection connection) {
    return findSocket(physical(connection)).map(Socket::getLocalPort).orElse(-1);
  }

  /** Whether the AWS wrapper restores the session's settings when it is closed, with no timeout. */
  public static boolean resetsOnClose(Connection connection) {
    // Tomcat's pool unwraps only one layer, whichever type it is asked for.
    Optional<Object> aws =
        Stream.of(connection, below(connection))
            .flatMap(it -> OptionalTypes.unwrap(it, "software.amazon.jdbc.PluginService").stream())
            .findFirst();
    try {
      return aws.isPresent()
          && OptionalTypes.call(aws.get(), "getSessionStateService.resetStateEnabledSetting")
              .equals(true);
    } catch (SQLException | RuntimeException _) {
      return false;
    }
  }

  /**
   * Ends a connection that another thread may be using. That thread gets the driver's error for a
   * lost connection, and still closes it. Its pool then replaces it.
   *
   * @return false if it could not be aborted without the risk of a {@code KILL}
   */
  public static boolean abort(Connection connection) {
    return abort(connection, physical(connection));
  }

  /** Takes a connection unwrapped earlier: MySQL's multi-host driver can block unwrapping. */
  public static boolean abort(Connection connection, Connection physical) {
    Optional<Socket> socket = findSocket(physical);
    if (socket.isEmpty() && mayKill(physical)) {
      return false;
    }
    socket.ifPresent(it -> quietly(() -> close(it)));
    var _ = ApplicationPool.evict(connection);
    return quietly(() -> closeDriver(physical)) || socket.isPresent();
  }

  /** Aborts a connection whose borrower may never close it, and releases what it holds. */
  public static void abandon(Connection connection) {
    Connection physical = physical(connection);
    if (abort(connection)) {
      quietly(() -> closeEmbedded(physical));
      quietly(() -> ApplicationPool.vacate(connection));
    }
  }

  /** Closes H2 and SQLite connections, whose drivers ignore an abort. */
  private static void closeEmbedded(Connection physical) throws SQLException {
    if (isOf(physical, "org.h2.") || isOf(physical, "org.sqlite.")) {
      physical.close();
    }
  }

  /** Ends a connection and returns it to its pool, which replaces it instead of lending it. */
  public static void discard(Connection connection) {
    Connection physical = physical(connection);
    if (physical != connection && isClosed(connection) && !isClosed(physical)) {
      // The pool has taken it back, and Druid's closed handle still leads to the session.
      return;
    }
    boolean evicted = ApplicationPool.evict(connection);
    quietly(() -> closeDriver(physical));
    if (physical != connection) {
      quietly(() -> closeEmbedded(physical));
    }
    if (!evicted && isClosed(physical) && !isUnpooled(connection)) {
      // Other pools learn from an error that the connection is dead.
      quietly(() -> connection.createStatement().execute("SELECT 1"));
    }
    quietly(connection::close);
  }

  /** Without a linger time, closing a TLS socket waits for the thread that writes to it. */
  private static void close(Socket socket) throws Exception {
    try (socket) {
      if (socket instanceof SSLSocket) {
        socket.setSoLinger(true, 0);
      }
    }
  }

  /** MariaDB's own pool would take the connection back if it were closed instead of its client. */
  private static void closeDriver(Connection physical) throws Exception {
    if (!isUnpooled(physical) && isClosed(physical)) {
      // PostgreSQL's driver cannot be unwrapped once it is closed, so this may be a pool's wrapper.
      return;
    }
    if (!isOf(physical, MARIADB)) {
      physical.abort(Runnable::run);
    } else if (OptionalTypes.read(physical, "client").orElse(null) instanceof AutoCloseable it) {
      it.close();
    } else {
      physical.close();
    }
  }

  private static boolean isClosed(Connection connection) {
    try {
      return connection.isClosed();
    } catch (SQLException | RuntimeException _) {
      return true;
    }
  }

  private static boolean mayKill(Connection physical) {
    try {
      return isUnpooled(physical)
          ? isOf(physical, MARIADB)
          : physical.getMetaData().getDriverName().contains("MariaDB");
    } catch (SQLException | RuntimeException _) {
      return true;
    }
  }

  private static Optional<Socket> findSocket(Connection physical) {
    Optional<Object> inner = isUnpooled(physical) ? Optional.of(physical) : Optional.empty();
    for (int layer = 0; layer < MAX_LAYERS && inner.isPresent(); layer++) {
      Object owner = behindProxy(inner.get());
      if (owner instanceof Socket socket) {
        return Optional.of(socket);
      }
      inner = FIELDS.stream().flatMap(it -> OptionalTypes.read(owner, it).stream()).findFirst();
    }
    return Optional.empty();
  }

  private static boolean isOf(Connection connection, String driverPackage) {
    return behindProxy(connection).getClass().getName().startsWith(driverPackage);
  }

  private static Object behindProxy(Object object) {
    return Proxy.isProxyClass(object.getClass()) ? Proxy.getInvocationHandler(object) : object;
  }

  private interface Step {
    void run() throws Exception;
  }

  /** A pool may fail to start the thread that closes its connections. */
  private static boolean quietly(Step step) {
    try {
      step.run();
      return true;
    } catch (Exception | OutOfMemoryError e) {
      LOG.log(Level.TRACE, "A step of ending a connection failed", e);
      return false;
    }
  }
}
