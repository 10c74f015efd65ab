package dev.incumbent.coordinators.jdbc;

import dev.incumbent.store.LivenessLocks;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Liveness locks on PostgreSQL. The owner holds an exclusive session-level advisory lock on its
 * listener connection. A probe tries a shared lock for one statement, so probes do not see each
 * other, and work through any pooler.
 *
 * <p>Source: PostgreSQL's "Advisory Locks" and "Advisory Lock Functions".
 *
 * <p>Threads: {@link #probe} by any; the owner's side by the listener's thread.
 */
final class AdvisoryLocks implements LivenessLocks {
  private static final String PROBE =
      "SELECT "
          + PostgresStoreDialect.SERVER
          + ", k, pg_try_advisory_xact_lock_shared(k) FROM unnest(CAST(? AS bigint[])) AS k";

  private static final String NO_PRIVILEGE = "42501";

  private final long key = new SecureRandom().nextLong();
  private final Function<Set<Long>, Probe> prober;
  private volatile Optional<Owner> owner = Optional.empty();
  private boolean held;
  private boolean unavailable;

  /**
   * @param prober runs {@link #probe(Connection, Set)} on one of the store's connections
   */
  AdvisoryLocks(Function<Set<Long>, Probe> prober) {
    this.prober = prober;
  }

  @Override
  public void onOwnLock(Owner receiver) {
    owner = Optional.of(receiver);
  }

  @Override
  public Probe probe(Set<Long> keys) {
    return prober.apply(keys);
  }

  static Probe probe(Connection connection, Set<Long> keys) throws SQLException {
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
   * Tries to take this client's lock. A probe has it for a moment, and so has an earlier connection
   * until the server notices that it is gone.
   *
   * @return false if it is to be tried again
   */
  boolean acquire(Connection connection) throws SQLException {
    if (held || unavailable) {
      return true;
    }
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT pg_try_advisory_lock(?)")) {
      statement.setLong(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        held = rows.next() && rows.getBoolean(1);
      }
    } catch (SQLException e) {
      if (!SqlCodes.state(e).equals(NO_PRIVILEGE)) {
        throw e;
      }
      unavailable("the database user may not execute pg_try_advisory_lock");
      return true;
    }
    if (held) {
      owner.ifPresent(it -> it.acquired(key));
    }
    return held;
  }

  void connectionLost() {
    if (held) {
      held = false;
      owner.ifPresent(Owner::lost);
    }
  }

  void unavailable(String reason) {
    unavailable = true;
    owner.ifPresent(it -> it.unavailable(reason));
  }
}
