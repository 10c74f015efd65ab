package dev.incumbent.fence.kafka;

import dev.incumbent.testing.BlockedCommonPool;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("kafka")
final class KafkaFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    int port = KafkaBroker.shared().port;
    BlockedCommonPool.assertClaims("kafka://127.0.0.1:" + port + "/" + UUID.randomUUID());
  }
}
