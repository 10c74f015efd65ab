package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.testing.AgedElections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to ZooKeeper's transaction log. */
@Tag("bench")
final class ZooKeeperRenewalCostTest {
  @Test
  void measuresNewAndAgedRecords() throws Exception {
    try (ZooKeeperServer server = ZooKeeperServer.begin()) {
      AgedElections.printGrowth(
          "ZooKeeper", server.url(), () -> AgedElections.usedBytes(server.data(), "log\\..*"));
    }
  }
}
