package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Elections in one ZooKeeper server, while wires and records fail. */
@Tag("zookeeper")
@SideBySide
@Tag("long")
@Isolated
final class ZooKeeperFaultsTest extends StoreFaultsKit {
  private static ZooKeeperServer server;

  @BeforeAll
  static void startServers() throws Exception {
    server = ZooKeeperServer.begin();
  }

  @AfterAll
  static void stopServers() throws Exception {
    server.close();
  }

  @Override
  protected StoreUnderFaults store() {
    return StoreUnderFaults.of(server, Duration.ofSeconds(3))
        .deletedBy(election -> server.delete("/incumbent", election))
        .restoredBy(_ -> server.backUp());
  }
}
