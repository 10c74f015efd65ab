package dev.incumbent.coordinators.consul;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Three servers of Consul, and wires to them, that fail. */
@Tag("consul")
@SideBySide
@Tag("long")
@Isolated
final class ConsulFaultsTest extends StoreFaultsKit {
  /** More of them would measure how busy the machine is: each has three clients in a hurry. */
  private static final Semaphore AT_ONCE = new Semaphore(2);

  private static ConsulServers servers;

  @BeforeAll
  static void beginServers() throws Exception {
    servers = ConsulServers.begin();
  }

  @AfterAll
  static void endServers() throws Exception {
    if (servers != null) {
      servers.stop();
    }
  }

  @Override
  protected StoreUnderFaults store() throws Exception {
    AT_ONCE.acquire();
    return StoreUnderFaults.of(servers, Duration.ofSeconds(6))
        .failingOverBy(servers::failOver)
        .deletedBy(election -> servers.first().delete(ConsulServer.PREFIX, election))
        .restoredBy(_ -> {
          Path backup = servers.first().save();
          return () -> servers.first().restore(backup);
        })
        .patience(Duration.ofMinutes(3))
        .closedBy(AT_ONCE::release);
  }
}
