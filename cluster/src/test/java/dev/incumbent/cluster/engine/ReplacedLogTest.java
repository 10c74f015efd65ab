package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a follower's log still has when a leader's snapshot takes its place. */
@Tag("cluster")
@Timeout(240)
class ReplacedLogTest {

  /** A leader without followers keeps its office long enough to write alone. */
  private static final EngineTimings PATIENT =
      new EngineTimings(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofSeconds(1));

  /** Further than the snapshot reaches that replaces them. */
  private static final int ALONE = 30;

  @TempDir Path directory;

  /** Were it to keep them, it would send them as leader, in the place of what is committed. */
  @Test
  void s8_aSnapshotDiscardsTheUnreplicatedEntriesThatItReplaces() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).timings(PATIENT).startAll()) {
      Node divided = cluster.leader();
      writeToAll(cluster, "a");
      List<String> others = cluster.ids().stream().filter(id -> !id.equals(divided.id())).toList();
      others.forEach(cluster::stop);
      writeAlone(divided);
      cluster.stop(divided.id());

      cluster.startAll(others);
      writeToAll(cluster, "b");
      Node next = cluster.leader();
      Node behind = cluster.other(next);
      var _ = next.engine().snapshot().toCompletableFuture().join();
      cluster.stop(behind.id());
      cluster.stop(next.id());

      cluster.startAll(List.of(next.id(), divided.id()));
      writeToAll(cluster, "c");
      Node back = cluster.node(divided.id());
      assertThat(back.machine().restores()).as("snapshots that it was sent").isPositive();
      Await.until("it leads", () -> leads(cluster, back));

      Node last = cluster.start(behind.id());
      writeToAll(cluster, "d");
      assertThat(last.machine().texts()).containsExactly("a", "b", "c", "d");
    }
  }

  @Test
  void followsAgainAfterACrashBetweenASnapshotAndTheEndOfTheLogBeforeIt() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      writeToAll(cluster, "a");
      String behind = cluster.other(cluster.leader()).id();
      cluster.stop(behind);
      cluster.write("b");
      Node leader = cluster.leader();
      var _ = leader.engine().snapshot().toCompletableFuture().join();
      List.copyOf(cluster.nodes()).forEach(node -> cluster.stop(node.id()));
      copy(cluster.group(leader.id()).resolve("sm"), cluster.group(behind).resolve("sm"));

      cluster.startAll();
      writeToAll(cluster, "c");
      assertThat(cluster.node(behind).machine().texts()).containsExactly("a", "b", "c");
    }
  }

  /**
   * The leader does not know how far the log of a node goes that crashed before it answered. Others
   * may rely on all of it.
   */
  @Test
  void s8_aLogThatExtendsPastTheSnapshotIsKeptAndContinued() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 3).timings(PATIENT);
    try (MessageProxy proxy = new MessageProxy(cluster.raftPort("n3"));
        cluster) {
      cluster.reachedBy("n3", proxy.port());
      cluster.startAll(List.of("n1", "n2"));
      cluster.write("a");
      Node follower = cluster.start("n3");
      Await.until("it follows", () -> follower.machine().texts().contains("a"));
      cluster.stop("n3");
      cluster.write("b");
      Node leader = cluster.other(cluster.leader());
      Await.until("a new file of the log begins", () -> leads(cluster, leader));
      cluster.write("c");
      long snapshot = leader.engine().snapshot().toCompletableFuture().join();

      // Until an entry is applied, the leader deletes nothing before its snapshot.
      CountDownLatch applied = new CountDownLatch(1);
      leader.machine().beforeApply(() -> await(applied));
      var last = leader.engine().submit("d".getBytes(StandardCharsets.UTF_8));
      AtomicBoolean taken = new AtomicBoolean();
      proxy.rule(message -> {
        taken.compareAndSet(false, message.hasEntries() && message.isSuccess());
        return !taken.get();
      });
      long reached = cluster.start("n3").engine().status().log().last();
      assertThat(reached).isLessThan(snapshot);
      Await.until("it has all entries, and the leader no answer", taken::get);
      assertThat(cluster.node("n3").engine().status().log().last()).isGreaterThan(snapshot);
      cluster.stop("n3");
      applied.countDown();
      Await.until(
          "the beginning of the log is deleted", () -> leader.engine().status().log().first() > 0);

      AtomicBoolean sent = new AtomicBoolean();
      proxy.rule(message -> {
        sent.compareAndSet(false, message.isLastPiece());
        return true;
      });
      Node back = cluster.start("n3");
      Await.until("it is sent the snapshot", sent::get);
      writeToAll(cluster, "e");
      assertThat(back.machine().texts()).containsExactly("a", "b", "c", "d", "e");
      assertThat(last).isCompleted();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void writeToAll(EngineCluster cluster, String line) {
    cluster.write(line);
    for (Node node : cluster.nodes()) {
      Await.until(node.id() + " has \"" + line + "\"", () -> node.machine().texts().contains(line));
    }
  }

  private static void writeAlone(Node leader) {
    long before = leader.engine().status().log().last();
    for (int i = 0; i < ALONE; i++) {
      var _ = leader.engine().submit("lost".getBytes(StandardCharsets.UTF_8));
    }
    assertThat(leader.engine().status().log().last()).isEqualTo(before + ALONE);
  }

  private static boolean leads(EngineCluster cluster, Node wanted) {
    return wanted.isReady()
        || cluster
            .leader()
            .engine()
            .transferLeadership(Optional.of(wanted.id()), Duration.ofSeconds(5))
            .toCompletableFuture()
            .join();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }
}
