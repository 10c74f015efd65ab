package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.ServerIdentity;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the server of each connection, and the sequence of the fence's primaries. An old primary
 * can stay writable, so only a new connection proves a failback to it.
 *
 * <p>Threads: thread-safe.
 */
final class ServerIdentities {
  /** How long a probe waits for the server. */
  static final int PROBE_SECONDS = 5;

  private static final int MAX_PRIMARIES = 16;

  /** How long an identity is cached if a proxy or the driver can move the connection. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long after a failover a pool may still hand out connections to the old primary. */
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final DialectSource dialects;
  private final Map<Connection, ServerIdentity> answers =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The latest first. */
  private final List<String> primaries = new ArrayList<>();

  private long changeNanos;

  ServerIdentities(DialectSource dialects) {
    this.dialects = dialects;
  }

  /** False until the fence has used its database. */
  boolean canFailOver() {
    return dialects.known().filter(FenceDialect::canFailOver).isPresent();
  }

  boolean cancelsById() {
    return dialects.has(FenceDialect.Trait.CANCELS_BY_ID);
  }

  /** The server of a pooled connection, cached by the underlying driver connection. */
  ServerIdentity find(Connection connection, Connection physical) throws SQLException {
    ServerIdentity known = answers.get(physical);
    return known != null && (known.isFixed() || System.nanoTime() - known.nanos() < REUSE_NANOS)
        ? known
        : ask(connection, physical);
  }

  ServerIdentity ask(Connection connection, Connection physical) throws SQLException {
    ServerIdentity identity = dialects.of(connection).identify(connection);
    answers.put(physical, identity);
    return identity;
  }

  /** Clears the cache entry: after a lost connection, a driver may reconnect to another server. */
  void forget(Connection physical) {
    answers.remove(physical);
  }

  /** The cached identity of a driver connection, if it is a primary's. Does not block. */
  Optional<ServerIdentity> findLast(Connection physical) {
    return Optional.ofNullable(answers.get(physical)).filter(it -> !it.primary().isEmpty());
  }

  /** Queries the identity with a timeout. Returns an empty string unless the server is writable. */
  String probe(Connection connection) throws SQLException {
    int before = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, PROBE_SECONDS * 1_000);
    try {
      String primary = ask(connection, DriverConnections.physical(connection)).primary();
      return ApplicationPool.isReadOnlyByDefault(connection) ? "" : primary;
    } finally {
      if (!connection.getAutoCommit()) {
        UnnamedStatements.rollback(connection);
      }
      connection.setNetworkTimeout(Runnable::run, before);
    }
  }

  /** A primary that is seen for the first time is the latest. */
  synchronized void notePrimary(String primary) {
    if (!primary.isEmpty() && !primaries.contains(primary)) {
      makeLatest(primary);
    }
  }

  /** Records the primary of a connection that was opened after the given time. */
  synchronized void noteNewConnection(String primary, long openedNanos) {
    if (primaries.indexOf(primary) > 0 && openedNanos - changeNanos > 0) {
      makeLatest(primary);
    }
  }

  private void makeLatest(String primary) {
    changeNanos = System.nanoTime();
    primaries.remove(primary);
    primaries.add(0, primary);
    if (primaries.size() > MAX_PRIMARIES) {
      primaries.remove(MAX_PRIMARIES);
    }
  }

  synchronized boolean isLatest(String primary) {
    return primaries.indexOf(primary) == 0;
  }

  /** False for an unknown server: a routing data source also reaches servers without the fence. */
  synchronized boolean isReplaced(String server) {
    return primaries.indexOf(server) > 0;
  }

  /** Whether a connection that was taken at that time can lead to an earlier primary. */
  synchronized boolean mayPredateChange(long takenNanos, boolean isPooled) {
    return primaries.size() > 1 && takenNanos - changeNanos < (isPooled ? RECENT_NANOS : 0);
  }

  /** When the primary changed, if a pool may still have connections to the previous one. */
  synchronized Optional<Long> findRecentChange() {
    return mayPredateChange(System.nanoTime(), true) ? Optional.of(changeNanos) : Optional.empty();
  }
}
