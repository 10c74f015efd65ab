package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.connections.ReservedPair;

/**
 * Connections that are reserved for claims. See {@link FencedDataSource#reserveClaimConnections}.
 *
 * <p>Threads: thread-safe.
 */
public final class ClaimReservation implements AutoCloseable {
  private final ReservedPair connections;

  ClaimReservation(ReservedPair connections) {
    this.connections = connections;
  }

  /** Returns the connections to the pool. Later claims borrow from the pool again. */
  @Override
  public void close() {
    connections.change().close();
    connections.eviction().close();
  }
}
