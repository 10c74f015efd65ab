package dev.incumbent.fence.jdbc.internal.drivers;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Finds out, once per data source, whether terminating a session would harm the other clients. With
 * {@code failover_on_backend_shutdown}, Pgpool-II takes that for the server's shutdown, and
 * detaches the server.
 *
 * <p>Pgpool-II passes on the server's process ids, so only its own command reveals it. PostgreSQL
 * logs that as a syntax error, so it is not sent if the server sees this client's own port.
 *
 * <p>Threads: thread-safe.
 */
public final class PgpoolProbe {
  public static final String OBSTACLE =
      "Pgpool-II would detach the primary if a session were terminated";
  public static final String REMEDY =
      "Set failover_on_backend_shutdown = off in pgpool.conf, and enable its health check.";

  private static final String CANCELLED = "57014";

  private volatile Optional<Boolean> detaches = Optional.empty();
  private volatile boolean isAbsent;

  /** Whether an earlier probe has found no Pgpool-II. */
  public boolean isAbsent() {
    return isAbsent;
  }

  /** The result of an earlier probe. */
  public Optional<Boolean> known() {
    return detaches;
  }

  /** Empty if that is not known yet, and the command could abort an open transaction. */
  public Optional<Boolean> findDetaches(Connection connection) throws SQLException {
    if (detaches.isEmpty()) {
      probe(connection);
    }
    return detaches;
  }

  /** Whether no session may be terminated, as far as this connection can find out. */
  public boolean forbidsTermination(Connection connection) throws SQLException {
    return findDetaches(connection).orElse(true);
  }

  private void probe(Connection connection) throws SQLException {
    Optional<Boolean> isInTransaction = PostgresDriver.findIsInTransaction(connection);
    String port = Integer.toString(DriverConnections.localPort(connection));
    if (isInTransaction.isEmpty()
        || port.equals(PostgresDriver.querySimply(connection, "SELECT inet_client_port()"))) {
      isAbsent = true;
      detaches = Optional.of(false);
    } else if (!isInTransaction.get()) {
      ask(connection);
    }
  }

  private synchronized void ask(Connection connection) throws SQLException {
    try {
      if (detaches.isEmpty()) {
        String command = "PGPOOL SHOW failover_on_backend_shutdown";
        detaches = Optional.of("on".equals(PostgresDriver.querySimply(connection, command)));
      }
    } catch (SQLException e) {
      if (SqlStates.isConnectionLost(e) || CANCELLED.equals(e.getSQLState())) {
        throw e;
      }
      // Before 4.3, Pgpool-II lacks the setting and always detaches. Its error has no own code.
      isAbsent = !String.valueOf(e.getMessage()).contains("config variable");
      detaches = Optional.of(!isAbsent);
    }
  }
}
