package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Driver-specific calls, kept separate so that other databases do not need the driver's classes.
 */
final class PostgresConnections {
  /**
   * A plan is kept while the table grows, so it must not be the scan that suits an empty one. The
   * penalty on a scan that cannot be avoided would in turn trigger JIT compilation.
   */
  private static final String KEEP_PLANS =
      "SELECT set_config('plan_cache_mode', 'force_generic_plan', false),"
          + " set_config('enable_seqscan', 'off', false), set_config('jit', 'off', false)"
          + " WHERE pg_backend_pid() = ";

  private PostgresConnections() {}

  /**
   * Disables named statements and savepoints regardless of the URL, so that a pooler's server
   * connection keeps no state from this client.
   */
  static void leaveNothingBehind(Connection connection) throws SQLException {
    if (DriverConnections.hasOtherDriver(connection)) {
      throw new SQLException(
          DriverConnections.TWO_DRIVERS + ". " + DriverConnections.KEEP_ONE_DRIVER, "0A000");
    }
    PGConnection postgres = connection.unwrap(PGConnection.class);
    postgres.setPrepareThreshold(0);
    postgres.setAutosave(AutoSave.NEVER);
  }

  /**
   * Lets the server plan each statement once, unless a pooler shares the session or the URL forbids
   * it. The caller must discard the connection after use, which requires the driver's own object.
   */
  static void keepPlans(Connection connection, String url) throws SQLException {
    if (PostgresSchema.values(url, "prepareThreshold").contains("0")
        || !DriverConnections.isUnpooled(DriverConnections.physical(connection))) {
      return;
    }
    PGConnection postgres = connection.unwrap(PGConnection.class);
    try (Statement statement = connection.createStatement();
        ResultSet direct = statement.executeQuery(KEEP_PLANS + postgres.getBackendPID())) {
      postgres.setPrepareThreshold(direct.next() ? 2 : 0);
    }
  }

  /** Whether the driver runs the parts of a prepared statement in one transaction. */
  static boolean sharesTransaction(Connection connection) throws SQLException {
    return connection.unwrap(PGConnection.class) instanceof PgConnection it
        && it.getPreferQueryMode() != PreferQueryMode.SIMPLE
        && !it.getForceBinary();
  }

  /** Whether a pooler, and not the server, handled the connection's startup. */
  static boolean isPooled(Connection connection) throws SQLException {
    int greeted = connection.unwrap(PGConnection.class).getBackendPID();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT pg_backend_pid()")) {
      rows.next();
      return rows.getInt(1) != greeted;
    }
  }
}
