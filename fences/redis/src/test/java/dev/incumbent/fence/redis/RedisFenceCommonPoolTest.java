package dev.incumbent.fence.redis;

import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.BlockedCommonPool;
import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("redis")
final class RedisFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    StoreServer server = RedisServer.started(ServerProgram.REDIS);
    try {
      BlockedCommonPool.assertClaims(server.url(), "orders");
    } finally {
      server.stop();
    }
  }
}
