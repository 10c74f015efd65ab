package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore.Writer;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.BlockedCommonPool;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import dev.incumbent.testing.SilentConnections;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-9 and L-11 for the built-in cluster. */
@Tag("cluster")
final class ClusterHealthyLeaderTest {
  @Test
  void l9_embeddedNodesElectWhileTheCommonPoolIsBlocked(@TempDir Path directory) throws Exception {
    BlockedCommonPool.assertPasses(
        EmbeddedCluster.class, directory.toString(), address(), address(), address());
  }

  @Test
  void l9_leaderContinuesWhenItsConnectionsGoSilent(@TempDir Path directory) throws Exception {
    List<Integer> ports = Ports.free(2);
    // The node advertises the proxy, so that the client has no other route.
    try (TcpProxy proxy = new TcpProxy(ports.get(0));
        Node node =
            Node.start(
                NodeConfig.of("127.0.0.1:" + proxy.port(), directory)
                    .bind("127.0.0.1:" + ports.get(0))
                    .raftPort(proxy.port() + ports.get(1) - ports.get(0))
                    .bootstrap(true)
                    .build())) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      SilentConnections.assertLeaderContinues(proxy, "incumbent://127.0.0.1:" + proxy.port());
    }
  }

  @Test
  void l11_fencedLeaderSurvivesARestartButCannotUseTheStore(@TempDir Path directory)
      throws Exception {
    String address = address();
    NodeConfig config =
        NodeConfig.of(address, directory).raftPort(Ports.free()).bootstrap(true).build();
    try (Coordinator client = Leading.connect("incumbent://" + address, Duration.ofSeconds(6))) {
      Leadership leader;
      try (Node node = Node.start(config)) {
        assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
        leader = Leading.within(Outages.lead(client, "leader", new Outages.MemoryFence()));
      }
      Outages.awaitSurviving(client, leader);

      var write = client.store().put(Writer.of(leader), "key", Bytes.EMPTY, OptionalLong.empty());
      assertThatThrownBy(() -> Await.answer(write)).hasCauseInstanceOf(IncumbentException.class);

      try (Node node = Node.start(config)) {
        assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
        Await.until("the cluster confirms it again", () -> !Outages.isSurviving(client));
        leader.requireValid();
      }
    }
  }

  private static String address() throws Exception {
    return "127.0.0.1:" + Ports.free();
  }

  private static Node start(String address, Path data, List<String> peers) throws Exception {
    return Node.start(
        NodeConfig.of(address, data).peers(peers).raftPort(Ports.free()).bootstrap(true).build());
  }

  /** Three nodes in the application's JVM, with one local client and one over TCP. */
  static final class EmbeddedCluster implements BlockedCommonPool.Scenario {
    @Override
    public void run(List<String> arguments) throws Exception {
      List<String> peers = arguments.subList(1, arguments.size());
      List<Node> nodes = new ArrayList<>();
      for (String peer : peers) {
        nodes.add(start(peer, Path.of(arguments.getFirst(), "node-" + nodes.size()), peers));
      }
      try (Coordinator local = nodes.getFirst().connect(ClientConfig.of("local"));
          Coordinator remote = Leading.connect("incumbent://" + String.join(",", peers))) {
        BlockedCommonPool.elect(local, remote, local.store().asFence());
      }
    }
  }
}
