package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S-12 in the engine: what Ratis alone gets wrong while and after the voters change. */
@Tag("cluster")
@Timeout(180)
class VotersTest {
  @TempDir Path directory;

  @Test
  void aNodeThatLostRatisConfigurationFileDoesNotFallBackToItsFormation() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 3).formedBy(1).startAll()) {
      change(cluster, cluster.peers("n1"), cluster.peers("n1", "n2"));
      change(cluster, cluster.peers("n1", "n2"), cluster.peers("n1", "n2", "n3"));
      purge(cluster, "n1");
      cluster.ids().forEach(cluster::stop);
      Files.write(cluster.group("n1").resolve("current/raft-meta.conf"), new byte[0]);

      EngineCluster.Node alone = cluster.start("n1");

      assertThat(alone.engine().status().contact().voters()).containsExactly("n1", "n2", "n3");
      cluster.start("n3");
      cluster.write("after");
    }
  }

  @Test
  void aLateFollowerTakesTheVotersFromASnapshotOfALeaderItNeverKnew() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 4).formedBy(3).startAll()) {
      cluster.write("before");
      cluster.stop("n3");
      change(cluster, cluster.peers("n1", "n2", "n3"), cluster.peers("n1", "n2", "n3", "n4"));
      purge(cluster, "n4");
      lead(cluster, "n4");

      EngineCluster.Node late = cluster.start("n3");
      cluster.write("after");

      Await.until("it has caught up", () -> late.machine().texts().contains("after"));
      assertThat(late.machine().restores()).isEqualTo(1);
      assertThat(late.engine().status().contact().voters()).hasSize(4);
      assertThat(late.engine().voters().state())
          .isEqualTo(cluster.node("n4").engine().voters().state());
    }
  }

  @Test
  void theStagingOfASilentNodeEndsWhileWritesContinue() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 2).formedBy(1)) {
      cluster.start("n1");
      CompletableFuture<Voters.Outcome> outcome =
          begin(cluster, cluster.peers("n1"), cluster.peers("n1", "n2"));

      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (!outcome.isDone() && System.nanoTime() - deadline < 0) {
        cluster.write("load");
      }

      assertThat(outcome).isCompletedWithValue(Voters.Outcome.NOT_CAUGHT_UP);
      assertThat(cluster.leader().engine().status().contact().voters()).containsExactly("n1");
      cluster.start("n2");
      change(cluster, cluster.peers("n1"), cluster.peers("n1", "n2"));
    }
  }

  @Test
  void aNewNodeThatRestartsInTheJointStateVotes() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 2).formedBy(1);
        MessageProxy proxy = new MessageProxy(cluster.raftPort("n2"))) {
      cluster.reachedBy("n2", proxy.port());
      AtomicBoolean withheld = new AtomicBoolean();
      proxy.rule(message -> {
        withheld.compareAndSet(false, message.hasConfiguration(2, 0));
        return !withheld.get();
      });
      cluster.startAll().write("before");
      var _ = begin(cluster, cluster.peers("n1"), cluster.peers("n1", "n2"));
      Await.until("only the leader has the new configuration", withheld::get);
      cluster.ids().forEach(cluster::stop);
      proxy.rule(_ -> true);

      cluster.startAll().write("after");

      Await.until(
          "both have both",
          () -> cluster.node("n2").machine().texts().equals(List.of("before", "after")));
    }
  }

  @Test
  void aNewNodeThatNeverGotTheJointEntryVotes() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 2).formedBy(1);
        MessageProxy proxy = new MessageProxy(cluster.raftPort("n2"))) {
      cluster.reachedBy("n2", proxy.port());
      AtomicBoolean cut = new AtomicBoolean();
      proxy.rule(message -> {
        cut.compareAndSet(false, message.hasConfiguration(2, 1));
        return !cut.get();
      });
      Engine first = cluster.startAll().leader().engine();
      Await.answer(first.voters().announce(Optional.empty()));
      Await.answer(first.snapshot());
      long term = first.status().term();
      var _ = first.voters().change(cluster.peers("n1"), cluster.peers("n1", "n2"));
      // Ratis lets it win once without votes, and it then needs the new node.
      Await.until(
          "it has led again",
          () -> first.status().term() > term && first.status().role() == EngineStatus.Role.LEADER);
      Await.until("it has stepped down", () -> first.status().role() != EngineStatus.Role.LEADER);
      proxy.rule(_ -> true);

      cluster.write("after");

      assertThat(first.voters().state().voters()).hasSize(2);
    }
  }

  @ParameterizedTest(name = "restarted: {0}")
  @ValueSource(booleans = {false, true})
  void aNodeThatAnUncommittedJointEntryRemovesStillVotes(boolean restarted) throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 2);
        MessageProxy proxy = new MessageProxy(cluster.raftPort("n2"))) {
      cluster.reachedBy("n2", proxy.port());
      cluster.startAll();
      lead(cluster, "n1");
      AtomicBoolean cut = new AtomicBoolean();
      proxy.rule(message -> {
        cut.compareAndSet(false, message.isAnswer() && message.hasConfiguration(1, 2));
        return !cut.get();
      });
      assertThat(begin(cluster, cluster.peers("n1", "n2"), cluster.peers("n1")).get())
          .isEqualTo(Voters.Outcome.UNKNOWN);
      Await.until(
          "its election timer has run out",
          () -> cluster.node("n2").engine().status().role() != EngineStatus.Role.FOLLOWER);
      if (restarted) {
        cluster.ids().forEach(cluster::stop);
        cluster.startAll();
      }
      proxy.rule(_ -> true);

      cluster.write("after");

      assertThat(cluster.leader().engine().voters().state().voters())
          .extracting(EnginePeer::nodeId)
          .containsExactly("n1");
    }
  }

  @Test
  void changesOneVoterAtATimeAndOnlyAfterTheLevelWasRaised() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 3).formedBy(1)) {
      Voters voters = cluster.start("n1").engine().voters();
      cluster.write("before");

      assertThatThrownBy(() -> voters.change(cluster.peers("n1", "n2"), cluster.peers("n1", "n3")))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> voters.change(cluster.peers("n1"), cluster.peers("n1", "n2")))
          .isInstanceOf(IllegalStateException.class);
      assertThat(voters.state().level()).isEqualTo(MemberState.FIRST_LEVEL);
    }
  }

  @Test
  void anOfflineReplaySeesNeitherAnnouncementsNorTheSnapshotHeader() throws Exception {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Engine engine = cluster.leader().engine();
      Await.answer(engine.voters().announce(Optional.empty()));
      cluster.write("one");
      Await.answer(engine.snapshot());
      Await.answer(engine.voters().announce(Optional.empty()));
      cluster.write("two");
      cluster.stop("n1");
      LineMachine machine = new LineMachine();

      var _ =
          new StoredLog(cluster.folder("n1"), cluster.config("n1").group().groupId())
              .replay(machine);

      assertThat(machine.texts()).containsExactly("one", "two");
    }
  }

  private static CompletableFuture<Voters.Outcome> begin(
      EngineCluster cluster, List<EnginePeer> current, List<EnginePeer> next) throws Exception {
    Voters voters = cluster.leader().engine().voters();
    assertThat(Await.answer(voters.announce(Optional.empty())))
        .isInstanceOf(SubmitOutcome.Applied.class);
    return voters.change(current, next).toCompletableFuture();
  }

  private static void change(EngineCluster cluster, List<EnginePeer> current, List<EnginePeer> next)
      throws Exception {
    assertThat(begin(cluster, current, next).get()).isEqualTo(Voters.Outcome.COMMITTED);
  }

  private static void lead(EngineCluster cluster, String id) {
    Await.until(
        id + " leads",
        () ->
            cluster.node(id).isReady()
                || cluster
                    .leader()
                    .engine()
                    .transferLeadership(Optional.of(id), Duration.ofSeconds(5))
                    .toCompletableFuture()
                    .join());
    Await.until(id + " is ready", cluster.node(id)::isReady);
  }

  /** Fills a log segment, until that node has deleted the entries of the change. */
  private static void purge(EngineCluster cluster, String id) throws Exception {
    for (int i = 0; i < 40; i++) {
      cluster.write("x".repeat(256 << 10));
    }
    Engine engine = cluster.node(id).engine();
    long committed = cluster.leader().engine().status().log().committed();
    Await.until("it has applied them", () -> engine.status().log().applied() >= committed);
    Await.answer(engine.snapshot());
    Await.until(
        "the log is purged",
        () -> {
          cluster.write("more");
          return engine.status().log().first() > engine.voters().state().version();
        });
  }
}
