package dev.incumbent.examples.latch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.coordinators.zookeeper.ZooKeeperServer;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The migration guide's two deployments, with Curator's real latch. */
@Tag("zookeeper")
final class LatchDeploymentTest {
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private ZooKeeperServer server;
  private CuratorFramework curator;

  @BeforeEach
  void startZooKeeper() throws Exception {
    server = closing(ZooKeeperServer.begin());
    String address = "127.0.0.1:" + server.port();
    curator = closing(CuratorFrameworkFactory.newClient(address, new RetryForever(100)));
    curator.start();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void oneReplicaLeadsAtATimeThroughBothDeployments() throws Exception {
    LeaderLatch old = new LeaderLatch(curator, "/latch", "old");
    old.start();
    Await.until(old::hasLeadership);

    Incumbent both = connect();
    LeaderRole bridge = new LeaderRole(both, "tickets", "both", LeadOptions.defaults());
    LeaderLatch latch = closing(new LeaderLatch(curator, "/latch", "both"));
    campaignWhileHeld(latch, bridge, () -> events.add("+both"), () -> events.add("-both"));
    Await.until(() -> latch.getParticipants().size() == 2);
    assertThat(bridge.leaderAddress()).isEmpty();
    assertThat(latch.getLeader().getId()).isEqualTo("old");
    events.add("-old");
    old.close();
    awaitLeading(bridge);

    // Curator gives up the latch when it loses its connection, and then takes it again.
    server.stop();
    Await.until(() -> events.contains("-both"));
    server.start();
    awaitLeading(bridge);

    LeaderRole role = new LeaderRole(connect(), "tickets", "new", LeadOptions.defaults());
    role.start(() -> events.add("+new"), () -> events.add("-new"));
    Await.until(() -> hasStandby(both));
    Await.until(() -> role.leaderAddress().equals(Optional.of("both")));
    both.close();
    awaitLeading(role);

    assertThat(events).containsExactly("-old", "+both", "-both", "+both", "-both", "+new");
  }

  private void campaignWhileHeld(
      LeaderLatch latch, LeaderRole role, Runnable isLeader, Runnable notLeader) throws Exception {
    // docs begin
    ExecutorService inOrder = Executors.newSingleThreadExecutor(); // close() blocks
    latch.addListener(
        new LeaderLatchListener() {
          private Candidacy candidacy;

          @Override
          public void isLeader() {
            candidacy = role.start(isLeader, notLeader);
          }

          @Override
          public void notLeader() {
            candidacy.close();
          }
        },
        inOrder);
    latch.start();
    // docs end
    resources.push(inOrder::shutdown);
  }

  private static void awaitLeading(LeaderRole role) {
    Await.until("the replica leads", () -> role.call(() -> true, () -> false));
  }

  private static boolean hasStandby(Incumbent incumbent) throws Exception {
    var elections = incumbent.coordinator().elections();
    var read = Await.answer(elections.find(new ElectionName("tickets"), Freshness.LINEARIZABLE));
    return !read.value().orElseThrow().view().queue().isEmpty();
  }

  private Incumbent connect() {
    ClientConfig config = ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(30));
    return closing(Incumbent.connect(server.url(server.port()), config));
  }

  private <T extends AutoCloseable> T closing(T resource) {
    resources.push(resource);
    return resource;
  }
}
