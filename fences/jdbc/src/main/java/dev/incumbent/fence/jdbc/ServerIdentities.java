package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Which server each connection leads to, and which servers have been the fence's primary.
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
  private final Deque<String> primaries = new ArrayDeque<>();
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

  /** Always asks the server. */
  String probe(Connection connection, int timeoutMillis) throws SQLException {
    int before = connection.getNetworkTimeout();
    connection.setNetworkTimeout(Runnable::run, timeoutMillis);
    try {
      String primary = dialects.of(connection).identify(connection).primary();
      notePrimary(primary);
      return primary;
    } finally {
      if (!connection.getAutoCommit()) {
        UnnamedStatements.rollback(connection);
      }
      connection.setNetworkTimeout(Runnable::run, before);
    }
  }

  synchronized void notePrimary(String primary) {
    if (!primary.isEmpty() && !primaries.contains(primary)) {
      hasChanged = !primaries.isEmpty();
      changeNanos = System.nanoTime();
      primaries.addFirst(primary);
      if (primaries.size() > MAX_PRIMARIES) {
        primaries.removeLast();
      }
    }
  }

  /** A routing data source also leads to servers that never had the fence. */
  synchronized boolean wasPrimary(String server) {
    return primaries.contains(server);
  }

  /** Whether a connection that was taken at that time can lead to an earlier primary. */
  synchronized boolean mayPredateChange(long takenNanos) {
    return primaries.size() > 1 && takenNanos - changeNanos < RECENT_NANOS;
  }

  /** Returns true once after each recent change of the primary. */
  synchronized boolean takeChange() {
    boolean changed = hasChanged && mayPredateChange(System.nanoTime());
    hasChanged = false;
    return changed;
  }
}
