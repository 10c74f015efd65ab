package dev.incumbent.coordinators.consul;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Elections in a real Consul. */
@Tag("consul")
@SideBySide
final class ConsulConformanceTest extends CoordinatorKit {
  private static ConsulServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ConsulServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  protected CoordinatorUnderTest backend() {
    return WiredClients.under(server, Duration.ofSeconds(3));
  }
}
