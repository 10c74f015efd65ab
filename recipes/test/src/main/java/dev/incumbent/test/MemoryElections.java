package dev.incumbent.test;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The elections of one name, and the clients that are connected to them.
 *
 * <p>Threads: thread-safe.
 */
final class MemoryElections {
  private static final Map<String, MemoryElections> BY_NAME = new ConcurrentHashMap<>();

  private final String name;
  private final MemoryRecords records = new MemoryRecords();
  private final List<MemoryCoordinator> clients = new CopyOnWriteArrayList<>();

  private MemoryElections(String name) {
    this.name = name;
  }

  static MemoryElections of(String name) {
    return BY_NAME.computeIfAbsent(name, MemoryElections::new);
  }

  MemoryCoordinator connect(ClientConfig config) {
    InMemoryLeaseStore way = new InMemoryLeaseStore(records, true);
    MemoryCoordinator client =
        new MemoryCoordinator(
            StoreCoordinators.connect(way, config, MemoryProvider.SCHEME + ":" + name, false),
            way,
            clients::remove);
    clients.add(client);
    return client;
  }

  /** The client that leads the election and is not paused. */
  Optional<MemoryCoordinator> findLeader(ElectionName election) {
    return clients.stream()
        .filter(client -> !client.isCut() && client.findLeadership(election).isPresent())
        .findFirst();
  }

  /** Whether a client that is not paused campaigns in that election. */
  boolean hasCandidate(ElectionName election) {
    return clients.stream().anyMatch(it -> !it.isCut() && !it.campaigns(election).isEmpty());
  }

  /** Discards these elections, so that the next client with this name starts empty. */
  void forget() {
    BY_NAME.remove(name, this);
  }
}
