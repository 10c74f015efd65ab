package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("zookeeper")
final class ZooKeeperStoreTest extends LeaseStoreKit {
  private static ZooKeeperServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ZooKeeperServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    server.close();
  }

  @Override
  protected StoreUnderTest store() {
    String path = "/" + UUID.randomUUID();
    return StoreUnderTest.at(
            server.port(), (port, call) -> ZooKeeperServer.open(server.url(port) + path, call))
        .deletedBy(election -> server.delete("/incumbent" + path, election));
  }
}
