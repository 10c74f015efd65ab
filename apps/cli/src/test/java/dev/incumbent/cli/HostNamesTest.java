package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A coordinator that comes back with another address, as pods do. */
@Tag("cli")
@Timeout(180)
class HostNamesTest {
  private static final String NAME = "moving.test";

  /** What the JVM does by itself, less what a loaded machine may take. */
  private static final Duration TOO_LONG = Duration.ofSeconds(20);

  @TempDir Path directory;

  @Test
  void looksAHostUpAgainSoonWhileItCannotConnect() throws Exception {
    int port = Ports.free(1).getFirst();
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.9 " + NAME + "\n");
    NodeConfig config =
        NodeConfig.of("127.0.0.1:" + port, directory.resolve("data"))
            .raftPort(Ports.free(1).getFirst())
            .bootstrap(true)
            .build();
    try (Node node = Node.start(config);
        CommandProcesses commands =
            new CommandProcesses(directory, "incumbent://" + NAME + ":" + port)) {
      assertThat(node.awaitReady(Duration.ofSeconds(60))).isTrue();
      CommandProcesses.Running status;
      try (ServerSocket old = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.9"))) {
        status = commands.start(List.of("-Djdk.net.hosts.file=" + hosts), "status", "--wait=120s");
        old.accept().close();
      }
      Files.writeString(hosts, "127.0.0.1 " + NAME + "\n");
      long movedNanos = System.nanoTime();

      assertThat(status.child().awaitEnd(Duration.ofMinutes(2))).isTrue();

      assertThat(status.child().exitCode()).as(commands.said(status)).isZero();
      assertThat(Duration.ofNanos(System.nanoTime() - movedNanos)).isLessThan(TOO_LONG);
    }
  }
}
