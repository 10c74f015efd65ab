package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import dev.incumbent.testing.MysqlServer;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The coordinator kit with shared renewals, on quiescent records that are polled. */
@Tag("mariadb")
@Tag("long")
@SideBySide
final class MariadbQuiescentKitTest extends CoordinatorKit {
  private static MysqlServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = MysqlServer.mariadb();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  protected CoordinatorUnderTest backend() {
    return WiredClients.under(server, Duration.ofSeconds(3)).sharesRenewals();
  }
}
