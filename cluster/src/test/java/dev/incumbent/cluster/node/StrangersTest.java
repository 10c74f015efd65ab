package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.spi.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with one id: one was restored from the other's backup while that still runs. */
@Tag("cluster")
@Timeout(180)
class StrangersTest {
  @TempDir Path directory;

  @Test
  void s10_aClusterLeavesTheNodeAloneThatWasRestoredAtItsLostMembersAddress() throws Exception {
    try (TestCluster old = new TestCluster(directory, 3)) {
      old.startAll(true);
      // So that the old leader's term is the higher one.
      old.restart();
      Bytes backup;
      try (Coordinator coordinator = old.node(0).connect(ClientConfig.of("old"))) {
        backup = coordinator.elections().backup().get();
      }
      old.stop(2);
      restore(backup, old.folder(2));
      String address = old.address(2);
      NodeConfig alone = old.config(2).peers(List.of(address)).bootstrap(true).build();
      Node restored = old.start(2, alone);
      assertThat(restored.awaitReady(TestCluster.BOUND)).isTrue();

      try (Coordinator coordinator = restored.connect(ClientConfig.of("new"))) {
        stand(coordinator);
      }
      assertThat(leader(address)).as("who leads at " + address).hasValue(address);
      assertThat(leader(old.address(0)))
          .as("who leads the old cluster")
          .hasValueSatisfying(it -> assertThat(it).isIn(old.address(0), old.address(1)));
    }
  }

  /** Returns once the cluster knows of a candidate, which takes entries in its log. */
  private static void stand(Coordinator coordinator) throws Exception {
    ElectionName election = new ElectionName("orders");
    Candidacy _ =
        coordinator.campaign(
            CampaignConfig.of(election, new CandidateName("anna")).build(),
            leadership -> leadership.stopSignal().await());
    long end = System.nanoTime() + TestCluster.BOUND.toNanos();
    while (coordinator.elections().find(election, Freshness.LINEARIZABLE).get().value().isEmpty()) {
      assertThat(System.nanoTime()).as("it is known in time").isLessThan(end);
    }
  }

  /** Who leads, as the node at that address knows it. */
  private static Optional<String> leader(String address) throws InterruptedException {
    try (RawClient client = RawClient.greeted(address)) {
      Optional<String> leader = client.await(ServerMessage.Leader.class).leader();
      while (leader.isEmpty()) {
        leader = client.await(ServerMessage.Leader.class).leader();
      }
      return leader;
    }
  }

  private void restore(Bytes backup, Path data) throws IOException {
    try (Stream<Path> lost = Files.walk(data)) {
      for (Path path : lost.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    Path file = Files.write(directory.resolve("backup"), backup.toArray());
    var _ = Restore.prepare(file, data);
  }
}
