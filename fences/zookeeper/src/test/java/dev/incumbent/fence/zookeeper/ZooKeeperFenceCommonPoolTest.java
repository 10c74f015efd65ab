package dev.incumbent.fence.zookeeper;

import dev.incumbent.coordinators.zookeeper.ZooKeeperServer;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.BlockedCommonPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("zookeeper")
final class ZooKeeperFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    StoreServer server = ZooKeeperServer.begin();
    try {
      BlockedCommonPool.assertClaims("zookeeper://127.0.0.1:" + server.port() + "/orders");
    } finally {
      server.stop();
    }
  }
}
