package dev.incumbent.fence.s3;

import dev.incumbent.coordinators.s3.SeaweedServer;
import dev.incumbent.testing.BlockedCommonPool;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("s3")
final class S3FenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked() throws Exception {
    int port = SeaweedServer.shared().port();
    BlockedCommonPool.assertClaims(
        SeaweedServer.url("candidate", port, UUID.randomUUID() + "/state"));
  }
}
