package dev.incumbent.fence.etcd;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.BlockedCommonPool;
import dev.incumbent.testing.EtcdServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("etcd")
final class EtcdFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    StoreServer server = EtcdServer.begin();
    try {
      BlockedCommonPool.assertClaims(server.url());
    } finally {
      server.stop();
    }
  }
}
