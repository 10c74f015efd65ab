package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.members.ClusterMembers;
import dev.incumbent.cluster.tls.TestCredentials;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.RejectedException;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(300)
class TlsClusterTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final ClientConfig CLIENT =
      ClientConfig.of("test").withTtl(Duration.ofSeconds(60));

  @TempDir Path directory;
  private TestCredentials credentials;

  @BeforeEach
  void createCredentials() {
    credentials = new TestCredentials(directory.resolve("certs"));
  }

  @Test
  void threeNodesServeClientsOnlyOverTls() throws Exception {
    try (TestCluster cluster = TestCluster.steady(directory, 3)) {
      for (int i = 0; i < 3; i++) {
        cluster.start(i, cluster.config(i).bootstrap(true).credential(credentials.node()).build());
      }
      cluster.awaitReady();
      String uri = cluster.node(0).uri();
      String secured = uri + "?credential=" + credentials.admin("anna");

      try (Coordinator client = Coordinators.connect(secured, CLIENT)) {
        assertThat(lead(client).token().value()).isPositive();
      }
      try (Coordinator own = cluster.node(1).connect(CLIENT)) {
        read(own);
      }
      assertThat(ClusterMembers.of(secured).list().members()).hasSize(3);
      assertThat(cluster.node(2).members().list().members()).hasSize(3);
      assertThat(status(cluster.node(0)).counters())
          .containsEntry(TransportSecurity.REQUIRED, 1L)
          .containsEntry(TransportSecurity.PLAIN_CONNECTIONS, 0L)
          .containsKey(TransportSecurity.EXPIRY);

      assertDenied(uri, "the node requires TLS");
      assertThatThrownBy(() -> ClusterMembers.of(uri).list())
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("the node requires TLS");
      Path foreign = new TestCredentials(directory.resolve("other")).admin("bert");
      assertDenied(uri + "?credential=" + foreign, "is not signed by a CA in credential");
    }
  }

  @Test
  void aRevokedClientGetsTheReasonAndRecoversWhenItsFileIsReplaced() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Node node = start(cluster, it -> it.credential(credentials.node()));
      String uri = node.uri() + "?credential=" + credentials.admin("anna");
      try (Coordinator client = Coordinators.connect(uri, CLIENT)) {
        read(client);
        credentials.revoke("anna");
        Await.until(() -> client.health().problem() == CoordinatorHealth.Problem.DENIED);
        assertThat(client.health().why()).contains("certificate 'anna' is revoked");
        assertDenied(uri, "certificate 'anna' is revoked");

        credentials.admin("anna");
        Await.until(() -> client.health().state() == CoordinatorHealth.State.AVAILABLE);
        read(client);
      }
    }
  }

  @Test
  void aClientWithACredentialNeverFallsBackToPlainText() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Node node = start(cluster, it -> it);
      assertDenied(node.uri() + "?credential=" + credentials.admin("anna"), "does not use TLS");
    }
  }

  @Test
  void twoRollingRestartsTurnTlsOnUnderARunningLeader() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll(true);
      String uri = cluster.node(0).uri();
      try (Coordinator plain = Coordinators.connect(uri, CLIENT)) {
        Leadership before = lead(plain);
        roll(cluster, it -> it.credential(credentials.node()).insecureNetwork(true));
        read(plain);
        assertThat(before.remaining()).isPositive();
        Await.until(() -> plainConnections(cluster) == 3);
        assertThat(status(cluster.node(0)).counters())
            .containsEntry(TransportSecurity.REQUIRED, 0L);
      }
      Await.until(() -> plainConnections(cluster) == 0);

      String secured = uri + "?credential=" + credentials.admin("anna");
      try (Coordinator client = Coordinators.connect(secured, CLIENT)) {
        Leadership after = lead(client);
        roll(cluster, it -> it.credential(credentials.node()));
        read(client);
        assertThat(after.remaining()).isPositive();
      }
      assertDenied(uri, "the node requires TLS");
    }
  }

  @Test
  void bindsAWildcardOnlyIfItRequiresTls() {
    NodeConfig.Builder config = NodeConfig.of("node-0.invalid:7480", directory).bootstrap(true);
    NodeConfig open = config.bind("0.0.0.0").build();
    NodeConfig secured = config.credential(credentials.node()).build();
    NodeConfig migrating = config.insecureNetwork(true).build();

    assertThat(ListenPolicy.requireAllowed(secured)).isFalse();
    assertThatThrownBy(() -> Node.check(open)).hasMessageContaining("is a wildcard");
    assertThatThrownBy(() -> Node.check(migrating)).hasMessageContaining("is a wildcard");
    assertThat(config.bind("::").build().raftBindAddress()).hasToString("[::]:7580");
    assertThat(config.bind("10.0.0.1:9000").build().raftBindAddress()).hasToString("10.0.0.1:9100");
  }

  @Test
  void listensOnTheBindAddressAndAdvertisesTheListenAddress() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      NodeConfig local = cluster.config(0).build();
      String advertised = "127.0.0.2:" + local.listen().port();
      NodeConfig config =
          NodeConfig.of(advertised, local.data())
              .raftPort(local.raft().port())
              .bind("127.0.0.1")
              .bootstrap(true)
              .build();
      cluster.start(0, config);
      cluster.awaitReady();
      try (RawClient client = RawClient.greeted(cluster.address(0))) {
        assertThat(client.await(ServerMessage.Leader.class).leader()).hasValue(advertised);
      }
    }
  }

  private static Node start(TestCluster cluster, UnaryOperator<NodeConfig.Builder> settings)
      throws InterruptedException {
    Node node = cluster.start(0, settings.apply(cluster.config(0).bootstrap(true)).build());
    cluster.awaitReady();
    return node;
  }

  /** After each restart, the node's own client must reach the leader, whichever node that is. */
  private static void roll(TestCluster cluster, UnaryOperator<NodeConfig.Builder> settings)
      throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      cluster.stop(i);
      Node node = cluster.start(i, settings.apply(cluster.config(i)).build());
      cluster.awaitReady();
      try (Coordinator own = node.connect(CLIENT)) {
        read(own);
      }
    }
  }

  private static long plainConnections(TestCluster cluster) throws Exception {
    long sum = 0;
    for (int i = 0; i < 3; i++) {
      sum += status(cluster.node(i)).counters().get(TransportSecurity.PLAIN_CONNECTIONS);
    }
    return sum;
  }

  private static NodeView status(Node node) throws Exception {
    return Await.answer(node.status()).orElseThrow();
  }

  private static Leadership lead(Coordinator client) throws Exception {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    Candidacy _ =
        client.campaign(
            CampaignConfig.of(ORDERS, new CandidateName("anna")).build(),
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
    return Await.answer(led);
  }

  private static void read(Coordinator client) {
    Await.until(
        "a linearizable read succeeds",
        () ->
            Await.answer(
                client
                    .elections()
                    .find(ORDERS, Freshness.LINEARIZABLE)
                    .handle((_, failure) -> failure == null)));
  }

  /** The call fails although it has no timeout. */
  private static void assertDenied(String uri, String why) {
    ClientConfig patient = new ClientConfig(CLIENT.timings(), "denied", Optional.empty());
    try (Coordinator client = Coordinators.connect(uri, patient)) {
      assertThatThrownBy(() -> Await.answer(client.elections().find(ORDERS, Freshness.STALE)))
          .cause()
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining(why);
      Await.until(() -> client.health().problem() == CoordinatorHealth.Problem.DENIED);
    }
  }
}
