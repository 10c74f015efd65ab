package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Elections in MinIO. Isolated, because the kit restarts the shared server. */
@Tag("s3")
@SideBySide
@Isolated
final class MinioConformanceTest extends CoordinatorKit {
  @Override
  protected CoordinatorUnderTest backend() throws Exception {
    return WiredClients.under(MinioServer.shared(), Duration.ofSeconds(4));
  }
}
