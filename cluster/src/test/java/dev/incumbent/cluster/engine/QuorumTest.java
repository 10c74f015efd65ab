package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-10: what a node knows of its majority. */
@Tag("cluster")
@Timeout(180)
class QuorumTest {

  private static final int HANDOVERS = 30;

  @TempDir Path directory;

  @Test
  void s10_aLeadersContactIsFreshWhileAMajorityAnswers() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      cluster.stop(cluster.other(leader).id());
      long heartbeat = EngineCluster.TIMINGS.electionTimeoutMin().toNanos() / 2;
      Await.until(
          "the age falls back to less than two heartbeats",
          () -> age(cluster.leader()).orElse(Long.MAX_VALUE) < 2 * heartbeat);
      assertThat(cluster.leader().submit("b")).isInstanceOf(SubmitOutcome.Applied.class);
    }
  }

  @Test
  void s10_aLeaderWithoutItsMajorityGrowsOldOrStepsDown() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      List<String> others = cluster.ids().stream().filter(id -> !id.equals(leader.id())).toList();
      others.forEach(cluster::stop);
      long bound = 2 * EngineCluster.TIMINGS.electionTimeoutMax().toNanos();
      Await.until(
          "it knows that there is no quorum",
          () -> leader.engine().status().leaderId().isEmpty() || age(leader).orElse(0) > bound);
      CompletableFuture<SubmitOutcome> write =
          leader.engine().submit("b".getBytes(StandardCharsets.UTF_8)).toCompletableFuture();
      Await.until("the write is answered", write::isDone);
      assertThat(write.join()).isNotInstanceOf(SubmitOutcome.Applied.class);
      cluster.startAll(others);
      cluster.write("c");
      assertThat(cluster.leader().machine().texts()).contains("a", "c");
    }
  }

  @Test
  void s10_aLeaderThatStepsDownDoesNotHearItself() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      cluster.ids().stream().filter(id -> !id.equals(leader.id())).forEach(cluster::stop);

      EngineStatus status = leader.engine().status();
      while (status.role() != EngineStatus.Role.CANDIDATE) {
        status = leader.engine().status();
        if (status.role() == EngineStatus.Role.FOLLOWER) {
          assertThat(status.contact().ageNanos()).isEmpty();
        }
      }
    }
  }

  /** Two followers that are cut off together grant each other pre-votes. */
  @Test
  void s10_aPreVoteIsNoContactWithTheLeader() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 5);
        MessageProxy first = new MessageProxy(cluster.raftPort("n4"));
        MessageProxy second = new MessageProxy(cluster.raftPort("n5"))) {
      cluster.reachedBy("n4", first.port());
      cluster.reachedBy("n5", second.port());
      cluster.startAll(List.of("n1", "n2", "n3"));
      cluster.write("a");
      List<Node> minority = List.of(cluster.start("n4"), cluster.start("n5"));
      Await.until(() -> minority.stream().allMatch(it -> age(it).isPresent()));
      List<Long> ages = new CopyOnWriteArrayList<>();
      AtomicBoolean granted = new AtomicBoolean();
      MessageProxy.Rule noAppends =
          message -> {
            boolean timedOut = minority.stream().anyMatch(it -> age(it).isEmpty());
            if (timedOut && message.isVote() && message.isAnswer() && !granted.getAndSet(true)) {
              minority.forEach(it -> ages.add(age(it).orElse(Long.MAX_VALUE)));
            }
            return !message.isHeartbeat() && !message.hasEntries();
          };
      first.rule(noAppends);
      second.rule(noAppends);

      Await.until("one has answered the other", () -> ages.size() == 2);

      long timeout = EngineCluster.TIMINGS.electionTimeoutMin().toNanos();
      assertThat(ages).allMatch(age -> age > timeout / 4);
    }
  }

  @Test
  void followersKnowWhenTheyHeardTheirLeader() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node follower = cluster.other(cluster.leader());
      Await.until(
          "it hears the leader",
          () ->
              age(follower).orElse(Long.MAX_VALUE)
                  < EngineCluster.TIMINGS.electionTimeoutMin().toNanos());
      assertThat(follower.engine().status().contact().voters()).isEqualTo(cluster.ids());
    }
  }

  @Test
  void reportsTheLossOfTheLeader() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      List<String> others = cluster.ids().stream().filter(id -> !id.equals(leader.id())).toList();
      cluster.stop(leader.id());
      cluster.stop(others.get(0));
      Node alone = cluster.node(others.get(1));
      Await.until("it knows no leader", () -> alone.engine().status().leaderId().isEmpty());
      Await.until(
          "that was told",
          () -> {
            List<String> calls = alone.listener().calls("leader");
            return calls.getLast().startsWith("leader none");
          });
    }
  }

  /** Often, because it may fail before the library looks, which then refuses all changes. */
  @Test
  void aHandoverToAnUnreachableNodeFailsAndTheClusterContinues() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      String away = cluster.other(cluster.leader()).id();
      cluster.stop(away);
      for (int i = 0; i < HANDOVERS; i++) {
        assertThat(
                cluster
                    .leader()
                    .engine()
                    .transferLeadership(Optional.of(away), Duration.ofMillis(50))
                    .toCompletableFuture()
                    .join())
            .isFalse();
      }
      cluster.write("b");
    }
  }

  /** The library looks at answers only, and commits nothing that its leader has not on disk. */
  @Test
  void aLeaderWhoseDiskDoesNotAnswerIsReplaced() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      cluster.sync(leader.id()).holdLog();
      var _ = leader.engine().submit("b".getBytes(StandardCharsets.UTF_8));
      Await.until(
          "another leads",
          () ->
              cluster.nodes().stream()
                  .anyMatch(node -> !node.id().equals(leader.id()) && node.isReady()));
      cluster.sync(leader.id()).release();
      cluster.write("c");
      Await.until("it follows", () -> leader.machine().texts().contains("c"));
    }
  }

  private static OptionalLong age(Node node) {
    return node.engine().status().contact().ageNanos();
  }
}
