package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;

/**
 * Liveness locks on PostgreSQL. The owner holds an exclusive session-level advisory lock on its
 * listener connection. A probe tries a shared lock for one statement, so probes do not see each
 * other, and work through any pooler.
 *
 * <p>Source: PostgreSQL's "Advisory Locks" and "Advisory Lock Functions".
 */
final class AdvisoryLocks extends SessionLocks {
  private static final String PROBE =
      "SELECT "
          + PostgresStoreDialect.SERVER
          + ", k, pg_try_advisory_xact_lock_shared(k) FROM unnest(CAST(? AS bigint[])) AS k";

  private static final String NO_PRIVILEGE = "42501";

  private boolean unavailable;

  AdvisoryLocks(JdbcLeaseStore store) {
    super(store);
  }

  @Override
  Probe probe(Connection connection, Set<Long> keys) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(PROBE)) {
      statement.setArray(1, connection.createArrayOf("bigint", keys.toArray()));
      String server = "";
      Set<Long> held = new HashSet<>();
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          server = rows.getString(1);
          if (server == null) {
            throw new SQLException("the server is a standby", "08000");
          }
          if (!rows.getBoolean(3)) {
            held.add(rows.getLong(2));
          }
        }
      }
      return new Probe(server, held);
    }
  }

  /**
   * Tries to take this client's lock. A probe holds it briefly, and an earlier connection holds it
   * until the server notices the disconnect.
   *
   * @return false if the caller should retry
   */
  boolean acquire(Connection connection) throws SQLException {
    if (unavailable) {
      return true;
    }
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT pg_try_advisory_lock(?)")) {
      statement.setLong(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        boolean held = rows.next() && rows.getBoolean(1);
        setHeld(held);
        return held;
      }
    } catch (SQLException e) {
      if (!SqlStates.state(e).equals(NO_PRIVILEGE)) {
        throw e;
      }
      unavailable = true;
      reportUnavailable("the database user may not execute pg_try_advisory_lock");
      return true;
    }
  }
}
