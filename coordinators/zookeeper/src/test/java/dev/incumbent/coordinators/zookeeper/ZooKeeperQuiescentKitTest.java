package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The coordinator kit with shared renewals, on quiescent records. */
@Tag("zookeeper")
@Tag("long")
@SideBySide
final class ZooKeeperQuiescentKitTest extends CoordinatorKit {
  private static ZooKeeperServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ZooKeeperServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    server.close();
  }

  @Override
  protected CoordinatorUnderTest backend() {
    return WiredClients.under(server, Duration.ofSeconds(3)).sharesRenewals();
  }
}
