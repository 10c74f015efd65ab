package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Elections in a real Kubernetes of this test's own. */
@Tag("kubernetes")
@SideBySide
final class ApiServerConformanceTest extends CoordinatorKit {
  private static ApiServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ApiServer.another();
  }

  @Override
  protected CoordinatorUnderTest backend() {
    return WiredClients.under(server, Duration.ofSeconds(5));
  }
}
