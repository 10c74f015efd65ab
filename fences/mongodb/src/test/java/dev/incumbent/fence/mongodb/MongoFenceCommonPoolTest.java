package dev.incumbent.fence.mongodb;

import dev.incumbent.coordinators.mongodb.MongoServer;
import dev.incumbent.testing.BlockedCommonPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mongodb")
final class MongoFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    MongoServer server = MongoServer.shared();
    BlockedCommonPool.assertClaims(server.url(server.port(), MongoServer.newDatabase()), "orders");
  }
}
