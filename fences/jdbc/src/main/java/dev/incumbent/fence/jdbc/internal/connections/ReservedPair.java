package dev.incumbent.fence.jdbc.internal.connections;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The connections that are reserved for claims. They are separate, so that two blocked claims
 * cannot leave both without a way to end the holder.
 *
 * <p>Threads: thread-safe.
 */
public record ReservedPair(ReservedConnection change, ReservedConnection eviction) {
  private static final Duration RENEWAL = Duration.ofSeconds(10);

  public static ReservedPair take(ReservedConnection.ConnectionSupplier pool, Executor threads)
      throws SQLException {
    ReservedConnection change = ReservedConnection.take(pool, threads, RENEWAL);
    try {
      return new ReservedPair(change, ReservedConnection.take(pool, threads, RENEWAL));
    } catch (SQLException | RuntimeException | Error e) {
      change.close();
      throw e;
    }
  }
}
