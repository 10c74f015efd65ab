package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.store.StoredRecord;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/** A process that writes the next version of one election, and prints the result. */
public final class OneWrite {
  private OneWrite() {}

  public static void main(String[] args) {
    QuietLogs.begin();
    ElectionName orders = new ElectionName("orders");
    ZooKeeperAddress address = ZooKeeperAddress.of(URI.create(args[0]), Map.of());
    try (ZooKeeperLeaseStore store = new ZooKeeperLeaseStore(address, Duration.ofSeconds(60))) {
      store.onChange(_ -> {});
      long version = store.read(orders).map(StoredRecord::version).orElse(0L);
      StoredRecord next = new StoredRecord(version + 1, 1, "anna", Bytes.EMPTY);
      if (store.compareAndSet(orders, version, next)) {
        System.out.println("wrote " + store.read(orders).orElseThrow().version());
      }
    } catch (StoreDeniedException _) {
      System.out.println("denied");
    }
  }
}
