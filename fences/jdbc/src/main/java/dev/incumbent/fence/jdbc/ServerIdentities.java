package dev.incumbent.fence.jdbc;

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
 * Which server each connection leads to, and which servers have been the fence's primary, in which
 * order. An old primary can stay writable, so only a new connection shows a return to it.
 *
 * <p>Threads: thread-safe.
 */
final class ServerIdentities {
  private static final int MAX_PRIMARIES = 16;

  /** How long an answer is reused if a proxy or the driver can move the connection. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long after a failover a pool may still hand out connections to the old primary. */
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /**
   * @param primary differs between servers and between their starts; empty for a standby
   * @param isFixed whether the connection can never lead to another server
   */
  record ServerIdentity(String primary, boolean isFixed, long nanos) {
    ServerIdentity(String primary, boolean isFixed) {
      this(primary, isFixed, System.nanoTime());
    }
  }

  private final DialectSource dialects;
  private final Map<Connection, ServerIdentity> answers =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The latest first. */
  private final List<String> primaries = new ArrayList<>();

  private long changeNanos;
  private boolean hasChanged;

  ServerIdentities(DialectSource dialects) {
    this.dialects = dialects;
  }

  /** False until the fence has used its database. */
  boolean canFailOver() {
    return dialects.known().filter(FenceDialect::canFailOver).isPresent();
  }

  /** The primary of a pool's connection, which is remembered by the driver's connection. */
  String find(Connection connection, Connection physical) throws SQLException {
    ServerIdentity known = answers.get(physical);
    if (known == null || !(known.isFixed() || System.nanoTime() - known.nanos() < REUSE_NANOS)) {
      known = dialects.of(connection).identify(connection);
      answers.put(physical, known);
    }
    return known.primary();
  }

  /** The last answer on a driver's connection, if that was a primary's. Does not block. */
  Optional<ServerIdentity> findLast(Connection physical) {
    return Optional.ofNullable(answers.get(physical)).filter(it -> !it.primary().isEmpty());
  }

  /** Always asks the server. */
  String probe(Connection connection, int timeoutMillis) throws SQLException {
    int before = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, timeoutMillis);
    try {
      ServerIdentity identity = dialects.of(connection).identify(connection);
      answers.put(DriverSockets.physical(connection), identity);
      return identity.primary();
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

  /** Notes where a connection led that was opened after the given time. */
  synchronized void noteNewConnection(String primary, long openedNanos) {
    notePrimary(primary);
    if (primaries.indexOf(primary) > 0 && openedNanos - changeNanos > 0) {
      makeLatest(primary);
    }
  }

  private void makeLatest(String primary) {
    hasChanged = !primaries.isEmpty();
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

  /** A routing data source also leads to servers that never had the fence. */
  synchronized boolean isReplaced(String server) {
    return primaries.indexOf(server) > 0;
  }

  /** Whether a connection that was taken at that time can lead to an earlier primary. */
  synchronized boolean mayPredateChange(long takenNanos, boolean isPooled) {
    return primaries.size() > 1 && takenNanos - changeNanos < (isPooled ? RECENT_NANOS : 0);
  }

  /** Returns true once after each recent change of the primary. */
  synchronized boolean takeChange() {
    boolean changed = hasChanged && mayPredateChange(System.nanoTime(), true);
    hasChanged = false;
    return changed;
  }
}
