package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("zookeeper")
final class FrozenServerTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  /** The library alone would wait for 400 s, which is longer than this test waits. */
  @Test
  void leavesASilentServerAfterItsOwnSessionTimeout(@TempDir Path directory) throws Exception {
    QuietLogs.begin();
    int port = Ports.free();
    String settings = "minSessionTimeout=600000\nmaxSessionTimeout=600000";
    ZooKeeperProcess server =
        ZooKeeperProcess.server(ZooKeeperProcess.CURRENT, directory, port, settings);
    try (server;
        TcpProxy proxy = new TcpProxy(port);
        ZooKeeperLeaseStore store =
            ZooKeeperServer.open(
                "zookeeper://127.0.0.1:" + proxy.port() + "/incumbent", Duration.ofSeconds(2))) {
      Optional<String> first = Waiting.awaitSome("it reads", () -> Optional.of(session(store)));
      long start = System.nanoTime();
      while (System.nanoTime() - start < Duration.ofSeconds(6).toNanos()) {
        assertThat(Waiting.awaitSome("it reads", () -> Optional.of(session(store))))
            .as("the session on a healthy server")
            .isEqualTo(first);
        LockSupport.parkNanos(100_000_000);
      }
      proxy.strandConnections();
      Await.until(() -> catchThrowable(() -> session(store)) == null);
      assertThat(session(store)).isNotEqualTo(first);
    }
  }

  private static Optional<String> session(ZooKeeperLeaseStore store) {
    return store.sight(ORDERS).server();
  }
}
