package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.client.CuttableClients;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-1 and L-3 on three real nodes. Not in the kit, whose backends have no Raft leader. */
@Tag("cluster")
class LostWithRaftLeaderTest {
  @TempDir static Path directory;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws InterruptedException {
    cluster = TestCluster.steady(directory, 3);
    cluster.startAll(true);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void l3_aSilentLeaderOutlastsAMoveOfTheRaftLeaderButNotItsLoss() throws Exception {
    ElectionName election = new ElectionName("lost-with-the-raft-leader");
    Duration ttl = Duration.ofSeconds(60);
    CuttableClients clients = new CuttableClients(cluster.addresses());
    CompletableFuture<CoordinatorUnderTest.Step> mend = new CompletableFuture<>();
    CountDownLatch replaced = new CountDownLatch(1);
    try (Coordinator silent = clients.connect(ClientConfig.of("silent").withTtl(ttl));
        Coordinator next = clients.connect(ClientConfig.of("next").withTtl(ttl))) {
      // It is cut off before the detector has enough renewals to suspect it.
      campaign(silent, election, "silent", () -> mend.complete(clients.cut(silent)));
      Await.answer(mend);
      campaign(next, election, "next", replaced::countDown);
      int target = (cluster.leader() + 1) % 3;

      cluster.node(target).members().moveLeader(cluster.address(target));
      assertThat(replaced.await(6, TimeUnit.SECONDS)).as("replaced after the move").isFalse();

      cluster.stop(target);
      try {
        Await.until(replaced);
        var read = Await.answer(next.elections().find(election, Freshness.LINEARIZABLE));
        assertThat(read.value().orElseThrow().view().history())
            .extracting(ElectionView.Past::reason)
            .containsExactly(EndReason.SILENT);
      } finally {
        mend.join().run();
      }
    }
  }

  private static void campaign(
      Coordinator client, ElectionName election, String name, Runnable elected) {
    client.campaign(
        CampaignConfig.of(election, new CandidateName(name))
            .fencedBy(client.store().asFence())
            .fastFailover()
            .finishAfterLoss()
            .build(),
        leadership -> {
          elected.run();
          leadership.stopSignal().await();
        });
  }
}
