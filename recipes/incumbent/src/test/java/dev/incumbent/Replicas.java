package dev.incumbent;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Replicas of one application, over records that they share. */
final class Replicas implements AutoCloseable {
  private final MemoryRecords records = new MemoryRecords();
  private final List<Incumbent> all = new ArrayList<>();

  MemoryRecords records() {
    return records;
  }

  Incumbent add(String name) {
    return add(name, Duration.ofSeconds(3));
  }

  Incumbent add(String name, Duration ttl) {
    return add(ClientConfig.of(name).withTtl(ttl), new InMemoryLeaseStore(records, true));
  }

  /** Adds one whose connection the test can cut. */
  Incumbent add(ClientConfig config, InMemoryLeaseStore store) {
    Incumbent replica =
        Incumbent.connect(it -> StoreCoordinators.connect(store, it, "records"), config);
    all.add(replica);
    return replica;
  }

  @Override
  public void close() {
    all.forEach(Incumbent::close);
  }
}
