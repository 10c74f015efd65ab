package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-8: no answer leaves before the directory entries that it relies on are on disk. */
@Tag("cluster")
@Timeout(180)
class DurabilityTest {
  /** So long that a busy machine makes no election of its own beside the one that is looked at. */
  private static final EngineTimings PATIENT =
      new EngineTimings(Duration.ofSeconds(4), Duration.ofSeconds(5), Duration.ofSeconds(1));

  private static final byte[] LARGE = "x".repeat(500_000).getBytes(StandardCharsets.US_ASCII);

  @TempDir Path directory;

  @Test
  void s8_whatAnAcknowledgedWriteReliesOnSurvivesAPowerLoss() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      fillASegment(cluster.leader()).forEach(CompletableFuture::join);
      cluster.write("b");
      long durable = cluster.ids().stream().filter(id -> lost(cluster, id).isEmpty()).count();
      assertThat(durable).as("nodes that lose nothing").isGreaterThanOrEqualTo(2);
    }
  }

  @Test
  void s8_theDurabilityCheckDetectsASyncThatDoesNothing() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3)) {
      cluster.ids().forEach(id -> cluster.sync(id).lie());
      cluster.startAll().write("a");
      assertThat(cluster.ids()).allSatisfy(id -> assertThat(lost(cluster, id)).isNotEmpty());
    }
  }

  @Test
  void s8_aCandidateCountsNoVoteBeforeItsOwnIsSynced() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).timings(PATIENT).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      Node candidate = cluster.other(leader);
      long term = leader.engine().status().term();
      Await.until("it has all", () -> candidate.machine().texts().contains("a"));
      WatchedSync sync = cluster.sync(candidate.id());
      sync.hold();
      Transfer transfer = new Transfer(leader, candidate);
      Await.until(
          "the candidate has voted and waits for its sync",
          () ->
              transfer.isTried()
                  && sync.waiting() > 0
                  && candidate.engine().status().term() > term);
      // An early request may raise the others' terms, but its replies must elect no leader.
      long first = candidate.engine().status().term();
      Await.until(
          "the round ends",
          () -> {
            assertThat(candidate.engine().status().role())
                .isIn(EngineStatus.Role.CANDIDATE, EngineStatus.Role.FOLLOWER);
            return candidate.engine().status().term() > first;
          });
      sync.release();
      cluster.write("b");
    }
  }

  @Test
  void reportsDisksThatAreTooSlowWhileThereIsNoLeader() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      Engine survivor = cluster.other(leader).engine();
      cluster.ids().forEach(id -> cluster.sync(id).delayDirectories(Duration.ofMillis(1_100)));

      cluster.stop(leader.id());

      Await.until("it reports its disk", survivor::isDiskTooSlow);
      cluster.ids().forEach(id -> cluster.sync(id).delayDirectories(Duration.ZERO));
      Await.until(
          "the report ends",
          () -> {
            cluster.write("b");
            return !survivor.isDiskTooSlow();
          });
    }
  }

  @Test
  void s8_aVoteIsSyncedBeforeItIsGiven() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).timings(PATIENT).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      Node candidate = cluster.other(leader);
      List<Node> voters =
          cluster.nodes().stream().filter(node -> !node.id().equals(candidate.id())).toList();
      voters.forEach(voter -> cluster.sync(voter.id()).hold());
      Transfer transfer = new Transfer(leader, candidate);
      Await.until(
          "every vote waits for its sync",
          () ->
              transfer.isTried()
                  && voters.stream().allMatch(voter -> cluster.sync(voter.id()).waiting() > 0));
      assertThat(candidate.engine().status().role()).isEqualTo(EngineStatus.Role.CANDIDATE);
      voters.forEach(voter -> cluster.sync(voter.id()).release());
      cluster.write("b");
    }
  }

  /** A transfer that is tried again: one to a follower that lags behind comes to nothing. */
  private static final class Transfer {
    private final Node leader;
    private final Node candidate;
    private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(false);

    Transfer(Node leader, Node candidate) {
      this.leader = leader;
      this.candidate = candidate;
    }

    boolean isTried() {
      if (last.isDone()) {
        last =
            leader
                .engine()
                .transferLeadership(Optional.of(candidate.id()), Duration.ofMillis(300))
                .toCompletableFuture();
      }
      return true;
    }
  }

  @Test
  void s8_aNewLogFileIsSyncedBeforeAFollowerAnswers() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).steady().startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      List<String> followers =
          cluster.ids().stream().filter(id -> !id.equals(leader.id())).toList();
      followers.forEach(id -> cluster.sync(id).hold());
      List<CompletableFuture<SubmitOutcome>> writes = fillASegment(leader);
      Await.until(
          "the followers' syncs wait",
          () -> followers.stream().allMatch(id -> cluster.sync(id).waiting() > 0));
      assertThat(writes.getLast()).isNotDone();
      followers.forEach(id -> cluster.sync(id).release());
      assertThat(writes)
          .allSatisfy(
              write -> assertThat(write.join()).isNotInstanceOf(SubmitOutcome.Refused.class));
      cluster.write("b");
    }
  }

  @Test
  void s8_aNewLogFileIsSyncedBeforeTheLeaderCountsItself() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      WatchedSync sync = cluster.sync(node.id());
      sync.hold();
      List<CompletableFuture<SubmitOutcome>> writes = fillASegment(node);
      Await.until("the sync waits", () -> sync.waiting() > 0);
      assertThat(writes.getLast()).isNotDone();
      sync.release();
      assertThat(writes)
          .allSatisfy(write -> assertThat(write.join()).isInstanceOf(SubmitOutcome.Applied.class));
    }
  }

  /** A process that is killed may have written entries that it had not forced. */
  @Test
  void s8_theLogThatAProcessLeftIsOnDiskBeforeItCounts() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      cluster.write("a");
      cluster.stop("n1");
      Path log = cluster.group("n1").resolve("current/log_inprogress_0");
      assertThat(cluster.sync("n1").isForced(log)).isFalse();
      var _ = cluster.start("n1");
      assertThat(cluster.sync("n1").isForced(log)).isTrue();
    }
  }

  @Test
  void s8_rejectsADirectoryThatCannotBeSynced() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1)) {
      cluster.sync("n1").fail();
      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(cluster.folder("n1").toString());
    }
  }

  @Test
  void s8_aNodeThatCannotSyncAnyMoreGoesOutOfService() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      cluster.sync("n1").fail();
      List<CompletableFuture<SubmitOutcome>> writes = fillASegment(node);
      Await.until("it fails", () -> !node.listener().calls("failure").isEmpty());
      assertThat(writes.getLast().join()).isNotInstanceOf(SubmitOutcome.Applied.class);
      assertThat(node.engine().status().role()).isEqualTo(EngineStatus.Role.STOPPED);
    }
  }

  /** More than one file of the log holds. */
  private static List<CompletableFuture<SubmitOutcome>> fillASegment(Node leader) {
    List<CompletableFuture<SubmitOutcome>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(leader.engine().submit(LARGE).toCompletableFuture());
    }
    return writes;
  }

  /** The files of one node that a power loss would take. */
  private static List<Path> lost(EngineCluster cluster, String id) {
    WatchedSync sync = cluster.sync(id);
    Path group = cluster.group(id);
    try (Stream<Path> files = Files.list(group.resolve("current"))) {
      return Stream.concat(
              Stream.of(group, group.resolve("current")),
              files.filter(file -> !file.getFileName().toString().equals("raft-meta.conf")))
          .filter(file -> !sync.isDurable(file))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
