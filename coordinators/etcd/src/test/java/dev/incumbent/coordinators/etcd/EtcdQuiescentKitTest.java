package dev.incumbent.coordinators.etcd;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import dev.incumbent.testing.EtcdServer;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The coordinator kit with shared renewals, on quiescent records. */
@Tag("etcd")
@Tag("long")
@SideBySide
final class EtcdQuiescentKitTest extends CoordinatorKit {
  private static EtcdServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = EtcdServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  protected CoordinatorUnderTest backend() {
    return WiredClients.under(server, Duration.ofSeconds(3)).sharesRenewals();
  }
}
