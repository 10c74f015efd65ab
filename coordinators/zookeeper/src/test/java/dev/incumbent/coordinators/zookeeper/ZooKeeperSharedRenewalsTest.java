package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.SharedRenewalsContract;
import org.junit.jupiter.api.Tag;

@Tag("zookeeper")
final class ZooKeeperSharedRenewalsTest extends SharedRenewalsContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ZooKeeperServer.begin();
  }
}
