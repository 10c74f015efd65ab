package dev.incumbent.spi;

import dev.incumbent.election.Coordinator;

/**
 * A source of coordinator clients, such as a node embedded in this process.
 *
 * <p>Implementations are thread-safe.
 */
@FunctionalInterface
public interface CoordinatorSource {
  /** Returns a new client that connects in the background. The caller must close it. */
  Coordinator connect(ClientConfig config);
}
