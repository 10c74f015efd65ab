package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.net.URI;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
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
    AtomicReference<String> password = new AtomicReference<>();
    return StoreUnderTest.at(
            server.port(), (port, call) -> ZooKeeperServer.open(server.url(port) + path, call))
        .deletedBy(election -> server.delete("/incumbent" + path, election))
        .damagedBy(election -> {
          String node = "/incumbent" + path + "/" + ElectionNodes.encode(election);
          try (Nodes nodes = new Nodes(server.port())) {
            nodes.delete(node);
            nodes.make(node, "");
            nodes.make(node + "/1", "foreign");
          }
        })
        .rotatedBy(
            () -> rotate(path, password),
            file ->
                (port, call) ->
                    new ZooKeeperLeaseStore(
                        ZooKeeperAddress.of(
                            URI.create("zookeeper://app@127.0.0.1:" + port + path),
                            Map.of("INCUMBENT_ZOOKEEPER_PASSWORD_FILE", file.toString())),
                        call));
  }

  /** A digest password exists only in the ACLs of the nodes. */
  private static String rotate(String root, AtomicReference<String> password) throws Exception {
    String old = password.getAndSet(UUID.randomUUID().toString());
    if (old != null) {
      try (Nodes nodes = new Nodes(server.port())) {
        nodes.login("app:" + old);
        nodes.handOver(root, "app:" + password.get());
      }
    }
    return password.get();
  }
}
