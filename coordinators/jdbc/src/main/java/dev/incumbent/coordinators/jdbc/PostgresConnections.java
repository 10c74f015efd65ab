package dev.incumbent.coordinators.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.AutoSave;

/**
 * Driver-specific calls, kept separate so that other databases do not need the driver's classes.
 */
final class PostgresConnections {
  private PostgresConnections() {}

  /**
   * Disables named statements and savepoints regardless of the URL, so that a pooler's server
   * connection keeps no state from this client.
   */
  static void leaveNothingBehind(Connection connection) throws SQLException {
    PGConnection postgres = connection.unwrap(PGConnection.class);
    postgres.setPrepareThreshold(0);
    postgres.setAutosave(AutoSave.NEVER);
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
