package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-11: the commands that report a cluster's health, after a node was bootstrapped alone. */
@Tag("members")
@Timeout(300)
class SecondClusterTest {
  @TempDir Path directory;

  private final List<Integer> ports = Ports.free(6);

  @Test
  void s11_commandsFailWhileTheAddressesAnswerForDifferentClusters() throws Exception {
    String[] peers = {address(0), address(1), address(2)};
    try (Node second = Node.start(config(1, "data").peers(peers).build());
        Node third = Node.start(config(2, "data").peers(peers).build())) {
      try (Node first = Node.start(config(0, "data").peers(peers).build())) {
        awaitReady(first, second, third);
      }
      try (Node stray = Node.start(config(0, "empty").build())) {
        awaitReady(stray, second, third);
        String all = "incumbent://" + String.join(",", peers);
        String member = "incumbent://" + address(1);
        assertThat(CommandLineRun.at(member, "status", "--wait").exitCode()).isEqualTo(2);

        for (String uri : List.of(all, member, member + "," + address(0))) {
          assertFails(ExitCode.BAD_INPUT, uri, "status");
          assertFails(ExitCode.BAD_INPUT, uri, "member", "list");
        }
        assertFails(ExitCode.NO, member, "doctor");
        assertFails(ExitCode.BAD_INPUT, all, "member", "remove", address(2));

        // The address may belong to the other cluster by right.
        assertThat(CommandLineRun.at(member, "member", "remove", address(0)).exitCode()).isZero();
        assertThat(CommandLineRun.at(member, "status", "--wait").exitCode()).isZero();
      }
    }
  }

  private void assertFails(int exitCode, String uri, String... command) {
    CommandLineRun run = CommandLineRun.at(uri, command);
    assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
    assertThat(run.out() + run.err())
        .contains("answer for different clusters", "[" + address(0) + "]")
        .doesNotContain("ready leader");
  }

  private static void awaitReady(Node... nodes) throws InterruptedException {
    for (Node node : nodes) {
      assertThat(node.awaitReady(CommandProcesses.PATIENCE)).isTrue();
    }
  }

  private NodeConfig.Builder config(int node, String disk) {
    return NodeConfig.of(address(node), directory.resolve(disk + node))
        .raftPort(ports.get(3 + node))
        .electionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2))
        .bootstrap(true);
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(node);
  }
}
