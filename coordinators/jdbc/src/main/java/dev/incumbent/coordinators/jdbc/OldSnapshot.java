package dev.incumbent.coordinators.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds what keeps PostgreSQL from pruning the election table, and names it after a timeout.
 *
 * <p>Threads: thread-safe.
 */
final class OldSnapshot {
  private static final Logger LOG = System.getLogger(OldSnapshot.class.getName());
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The start of another role's transaction is hidden, so the dead rows count too. */
  private static final String FIND =
      """
      SELECT format('the oldest snapshot belongs to %s, and is %s transactions%s old', owner, behind,
                    ' and ' || floor(extract(epoch FROM now() - since) / 60) || ' min')
        FROM (SELECT format('process %s (user %s, application %L)', pid, usename, application_name),
                     greatest(age(backend_xmin), age(backend_xid)), xact_start
                FROM pg_stat_activity WHERE coalesce(datname = current_database(), true)
                 AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
              UNION ALL SELECT 'replication slot ' || slot_name, age(xmin), NULL
                FROM pg_replication_slots
              UNION ALL SELECT 'prepared transaction ' || transaction, age(transaction), prepared
                FROM pg_prepared_xacts WHERE database = current_database()
             ) AS snapshot(owner, behind, since), to_regclass(?) AS elections
       WHERE behind >= 300 AND (since < now() - interval '10 min' OR pg_stat_get_dead_tuples(elections)
               >= 300 * greatest(1, pg_stat_get_live_tuples(elections)))
       ORDER BY behind DESC, since LIMIT 1\
      """;

  private final JdbcAddress address;
  private volatile boolean timedOut;
  private long nextLookNanos = System.nanoTime();

  OldSnapshot(JdbcAddress address) {
    this.address = address;
  }

  /** Describes the oldest snapshot, if it is old enough to matter and this user may see it. */
  static Optional<String> find(Connection connection, String table) {
    try (PreparedStatement statement = connection.prepareStatement(FIND)) {
      statement.setString(1, table);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next()
            ? Optional.of(rows.getString(1).replaceAll("\\p{Cntrl}", "?"))
            : Optional.empty();
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "cannot find the oldest snapshot", e);
      return Optional.empty();
    }
  }

  void failed(SQLException failure) {
    if (failure.getCause() instanceof SocketTimeoutException) {
      timedOut = true;
    }
  }

  /** A timeout closes its connection, so the next new one runs the query, at most once a minute. */
  void opened(Connection connection) {
    Optional<String> found =
        takeTurn() ? address.dialect().findOldSnapshot(connection) : Optional.empty();
    if (found.isPresent()) {
      LOG.log(
          Level.WARNING,
          "{0}: a statement timed out, and {1}. Renewals get slower while it lasts. End it, or"
              + " raise the TTL.",
          address.label(),
          found.get());
    }
  }

  private synchronized boolean takeTurn() {
    boolean due = timedOut && System.nanoTime() - nextLookNanos >= 0;
    timedOut = false;
    if (due) {
      nextLookNanos = System.nanoTime() + REPEAT_NANOS;
    }
    return due;
  }
}
