package dev.incumbent.kit.store;

import dev.incumbent.election.Coordinator;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Clients that share the same in-memory records and can be cut off from them individually.
 *
 * @deprecated Internal, but keeps working. Test an application with {@code TestCoordinator}.
 */
@Deprecated(since = "0.5")
public final class CuttableStores {
  private final MemoryRecords records;
  private final boolean pushes;
  private final BiFunction<LeaseStore, ClientConfig, Coordinator> coordinators;
  private final Map<Coordinator, InMemoryLeaseStore> stores = new ConcurrentHashMap<>();

  /**
   * Creates a set of clients of the given records.
   *
   * @param coordinators creates a coordinator from a store
   */
  public CuttableStores(
      MemoryRecords records,
      boolean pushes,
      BiFunction<LeaseStore, ClientConfig, Coordinator> coordinators) {
    this.records = records;
    this.pushes = pushes;
    this.coordinators = coordinators;
  }

  public Coordinator connect(ClientConfig config) {
    InMemoryLeaseStore store = new InMemoryLeaseStore(records, pushes);
    Coordinator coordinator = coordinators.apply(store, config);
    stores.put(coordinator, store);
    return coordinator;
  }

  /** Cuts off the client, and returns the action that reconnects it. */
  public Step cut(Coordinator client) {
    InMemoryLeaseStore store = Objects.requireNonNull(stores.get(client));
    store.cut();
    return store::mend;
  }

  /** Makes the records unavailable until a client has noticed. No data is lost. */
  public void restart() throws InterruptedException {
    records.away(true);
    try {
      records.awaitRefusal();
    } finally {
      records.away(false);
    }
  }

  /** Makes the records unavailable to all clients, and returns the action that restores them. */
  public Step lose() {
    records.away(true);
    return () -> records.away(false);
  }
}
