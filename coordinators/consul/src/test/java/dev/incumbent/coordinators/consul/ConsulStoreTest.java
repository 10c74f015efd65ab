package dev.incumbent.coordinators.consul;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Records in a real Consul, each place a prefix of its own. */
@Tag("consul")
final class ConsulStoreTest extends LeaseStoreKit {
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
  protected StoreUnderTest store() {
    String prefix = UUID.randomUUID().toString();
    return StoreUnderTest.at(
            server.port(), (port, callTimeout) -> Stores.open(port, prefix, callTimeout))
        .deletedBy(election -> server.delete(prefix, election));
  }
}
