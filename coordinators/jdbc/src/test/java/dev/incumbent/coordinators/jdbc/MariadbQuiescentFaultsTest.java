package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** The faults kit with shared renewals, on quiescent records that are polled. */
@Tag("mariadb")
@SideBySide
@Tag("long")
@Isolated
final class MariadbQuiescentFaultsTest extends StoreFaultsKit {
  private static MysqlPair servers;

  @BeforeAll
  static void startServers() throws Exception {
    servers = new MysqlPair();
  }

  @AfterAll
  static void endServers() {
    if (servers != null) {
      servers.end();
    }
  }

  @Override
  protected StoreUnderFaults store() {
    return StoreUnderFaults.of(servers, Duration.ofSeconds(3))
        .failingOverBy(servers::failOver)
        .deletedBy(election -> Stores.delete(servers.url(), election))
        .restoredBy(servers::backUp)
        .sharesRenewals();
  }
}
