package dev.incumbent.fence.s3;

import dev.incumbent.coordinators.s3.MinioServer;
import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import org.junit.jupiter.api.Tag;

/** The kit against MinIO. */
@Tag("s3")
final class MinioFenceConformanceTest extends FenceKit {
  @Override
  protected FenceUnderTest fence() throws Exception {
    return new S3Scope(MinioServer.shared()).underTest();
  }
}
