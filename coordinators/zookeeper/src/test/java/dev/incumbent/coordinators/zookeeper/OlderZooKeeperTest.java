package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("zookeeper")
final class OlderZooKeeperTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;
  private final int port = Ports.free();
  private final String url = "zookeeper://127.0.0.1:" + port + "/incumbent";

  @Test
  void namesAServerOf35AsTheCauseUntilItIsUpgraded() throws Exception {
    QuietLogs.begin();
    try (ZooKeeperLeaseStore store = ZooKeeperServer.open(url, Duration.ofSeconds(20))) {
      ZooKeeperProcess old = ZooKeeperProcess.server("3.5.10", directory, port, "");
      try (old) {
        store.onChange(_ -> {});
        Await.until(() ->
            catchThrowable(() -> store.read(ORDERS)) instanceof StoreDeniedException denied
                && denied.getMessage().contains("older than ZooKeeper 3.6"));
      }
      ZooKeeperProcess upgraded = ZooKeeperProcess.server("3.6.4", directory, port, "");
      try (upgraded) {
        Waiting.awaitThat("it reads", () -> store.read(ORDERS).isEmpty());
      }
    }
  }

  @Test
  void worksWithTheClientOf36() throws Exception {
    try (ZooKeeperServer server = ZooKeeperServer.begin();
        Nodes nodes = new Nodes(server.port())) {
      assertThat(write(server.url())).contains("wrote 1");
      nodes.login("other:secret");
      nodes.handOver("/incumbent", "other:secret");
      assertThat(write(server.url())).contains("denied");
    }
  }

  private String write(String uri) throws Exception {
    try (ZooKeeperProcess client =
        new ZooKeeperProcess("3.6.4", directory.resolve("log"), OneWrite.class.getName(), uri)) {
      return client.output();
    }
  }
}
