package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import org.junit.jupiter.api.Tag;

@Tag("zookeeper")
final class ZooKeeperHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ZooKeeperServer.begin();
  }
}
