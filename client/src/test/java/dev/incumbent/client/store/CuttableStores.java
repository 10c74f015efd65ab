package dev.incumbent.client.store;

import dev.incumbent.election.Coordinator;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** Clients that share the same in-memory records and can be cut off from them individually. */
final class CuttableStores {
  private final MemoryRecords records;
  private final boolean pushes;
  private final BiFunction<LeaseStore, ClientConfig, Coordinator> coordinators;
  private final Map<Coordinator, InMemoryLeaseStore> stores = new ConcurrentHashMap<>();

  /**
   * Creates a set of clients of the given records.
   *
   * @param coordinators creates a coordinator from a store
   */
  CuttableStores(
      MemoryRecords records,
      boolean pushes,
      BiFunction<LeaseStore, ClientConfig, Coordinator> coordinators) {
    this.records = records;
    this.pushes = pushes;
    this.coordinators = coordinators;
  }

  Coordinator connect(ClientConfig config) {
    InMemoryLeaseStore store = new InMemoryLeaseStore(records, pushes);
    Coordinator coordinator = coordinators.apply(store, config);
    stores.put(coordinator, store);
    return coordinator;
  }

  /** Cuts off the client, and returns the action that reconnects it. */
  Step cut(Coordinator client) {
    InMemoryLeaseStore store = Objects.requireNonNull(stores.get(client));
    store.cut();
    return store::mend;
  }

  /** Makes the records unavailable until a client has noticed. No data is lost. */
  void restart() throws InterruptedException {
    records.away(true);
    try {
      records.awaitRefusal();
    } finally {
      records.away(false);
    }
  }

  /** Makes the records unavailable to all clients, and returns the action that restores them. */
  Step lose() {
    records.away(true);
    return () -> records.away(false);
  }
}
