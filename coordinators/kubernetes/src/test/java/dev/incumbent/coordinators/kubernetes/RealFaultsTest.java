package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** An API server that is killed, an etcd that is put back, and wires to them that fail. */
@Tag("kubernetes")
@SideBySide
@Tag("long")
@Isolated
final class RealFaultsTest extends StoreFaultsKit {
  private static ApiServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ApiServer.begin();
  }

  @Override
  protected StoreUnderFaults store() {
    return StoreUnderFaults.of(server, Duration.ofSeconds(4))
        .deletedBy(server::delete)
        .restoredBy(_ -> server.backup());
  }
}
