package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.connections.ReservedConnection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Connections that are reserved for claims. See {@link FencedDataSource#reserveClaimConnections}.
 *
 * <p>Threads: thread-safe.
 */
public final class ClaimReservation implements AutoCloseable {
  private static final Duration RENEWAL = Duration.ofSeconds(10);

  // Separate, so that two blocked claims cannot leave both without a way to end the holder.
  private final ReservedConnection change;
  private final ReservedConnection eviction;

  private ClaimReservation(ReservedConnection change, ReservedConnection eviction) {
    this.change = change;
    this.eviction = eviction;
  }

  static ClaimReservation take(ReservedConnection.ConnectionSupplier pool, Executor threads)
      throws SQLException {
    ReservedConnection change = ReservedConnection.take(pool, threads, RENEWAL);
    try {
      return new ClaimReservation(change, ReservedConnection.take(pool, threads, RENEWAL));
    } catch (SQLException | RuntimeException | Error e) {
      change.close();
      throw e;
    }
  }

  ReservedConnection change() {
    return change;
  }

  ReservedConnection eviction() {
    return eviction;
  }

  /** Returns the connections to the pool. Later claims borrow from the pool again. */
  @Override
  public void close() {
    change.close();
    eviction.close();
  }
}
