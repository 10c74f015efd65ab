package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.session.NodeView;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes behind proxies, which cut only incoming connections. Node 0 leads at first. */
@Tag("members")
@Timeout(300)
class UnreachableLeaderTest {
  /** Twice the time after which an unreachable leader hands over. */
  private static final Duration OBSERVED = Duration.ofSeconds(8);

  @TempDir Path directory;

  private final List<Firewall> firewalls = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private List<String> addresses;

  private record Firewall(TcpProxy front, TcpProxy raft, String bind) {
    /** A node binds its two ports as far apart as it advertises them. */
    static Firewall open() throws IOException {
      int port = Ports.free();
      Firewall firewall = new Firewall(new TcpProxy(port), new TcpProxy(port), "127.0.0.1:" + port);
      int raftPort = port + firewall.raft.port() - firewall.front.port();
      try (ServerSocket free = new ServerSocket(raftPort, 1, InetAddress.getLoopbackAddress())) {
        firewall.raft.leadTo(free.getLocalPort());
        return firewall;
      } catch (IOException | IllegalArgumentException _) {
        firewall.close();
        return open();
      }
    }

    void close() {
      front.close();
      raft.close();
    }
  }

  @BeforeEach
  void start() throws Exception {
    for (int i = 0; i < 3; i++) {
      firewalls.add(Firewall.open());
    }
    addresses = firewalls.stream().map(it -> "127.0.0.1:" + it.front().port()).toList();
    for (int i = 0; i < 3; i++) {
      nodes.add(
          Node.start(
              NodeConfig.of(addresses.get(i), directory.resolve("node" + i))
                  .raftPort(firewalls.get(i).raft().port())
                  .bind(firewalls.get(i).bind())
                  .peers(addresses)
                  .electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3))
                  .bootstrap(true)
                  .build()));
    }
    for (Node node : nodes) {
      assertThat(node.awaitReady(TestCluster.BOUND)).isTrue();
    }
    nodes.getFirst().members().moveLeader(addresses.getFirst());
  }

  @AfterEach
  void stop() {
    nodes.parallelStream().forEach(Node::close);
    firewalls.forEach(Firewall::close);
  }

  @Test
  void l2_handsOverOnceNothingCanConnectToIt() throws Exception {
    assertKeepsItsRole(() -> true);

    firewalls.getFirst().front().fallSilent();
    firewalls.getFirst().raft().fallSilent();

    Await.until("another node leads", () -> view(1).ready() || view(2).ready());
    try (Coordinator client = Leading.connect("incumbent://" + String.join(",", addresses))) {
      Leading.awaitRenewal(Leading.within(Leading.lead(client, "worker")));
    }
  }

  @Test
  void keepsItsRoleIfNoNodeReachesAnotherOnesClientPort() throws Exception {
    firewalls.forEach(it -> it.front().cut());

    assertKeepsItsRole(() -> true);
  }

  @Test
  void keepsItsRoleWhileAClientReachesIt() throws Exception {
    try (TestSession session = new TestSession(1, List.of(firewalls.getFirst().bind())).open()) {
      var _ = session.put(session.lead("orders", Revocation.AFTER_LEASE), "key", "value");
      firewalls.getFirst().front().cut();

      assertKeepsItsRole(() -> session.get("key").equals("value"));
    }
  }

  private void assertKeepsItsRole(Await.Condition meanwhile) throws Exception {
    long term = view(0).term();
    long endNanos = System.nanoTime() + OBSERVED.toNanos();
    Await.until(() -> {
      assertThat(view(0).term()).isEqualTo(term);
      Await.until(meanwhile);
      return System.nanoTime() - endNanos > 0;
    });
    assertThat(view(0).ready()).isTrue();
  }

  private NodeView view(int number) throws Exception {
    return Await.answer(nodes.get(number).status()).orElseThrow();
  }
}
