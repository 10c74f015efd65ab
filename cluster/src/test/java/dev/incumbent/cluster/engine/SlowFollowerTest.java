package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.cluster.wire.NodeLogLines;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader keeps its office, and its follower, while the follower's disk or connection is slow. */
@Tag("cluster")
@Timeout(180)
class SlowFollowerTest {

  private static final String LARGE = "x".repeat(500_000);

  /** So many take longer than a leader stays without answers. */
  private static final int HEARTBEATS = 10;

  @TempDir Path directory;

  private final AtomicInteger heartbeats = new AtomicInteger();
  private final Map<Long, Integer> heartbeatsOf = new ConcurrentHashMap<>();
  private final AtomicLong newestTerm = new AtomicLong();
  private final AtomicInteger votes = new AtomicInteger();
  private final AtomicBoolean lost = new AtomicBoolean();
  private EngineCluster cluster;
  private MessageProxy proxy;

  @BeforeEach
  void prepare() throws IOException {
    cluster = new EngineCluster(directory, 3);
    proxy = new MessageProxy(cluster.raftPort("n3"));
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
    proxy.close();
  }

  @Test
  void aSnapshotWhoseLastAnswerIsLostCountsAsInstalled() throws IOException {
    Node follower = fallenBehind();
    proxy.rule(message ->
        !(message.isLastPiece() && message.isAnswer() && lost.compareAndSet(false, true)));
    proxy.mend();
    cluster.write("b");
    Await.until(
        "it follows again",
        () -> {
          assertThat(follower.listener().calls("failure")).as("why it stopped").isEmpty();
          return follower.machine().texts().contains("b");
        });
    assertThat(lost).isTrue();
    assertThat(follower.machine().restores()).isEqualTo(1);
  }

  @Test
  void failingEntriesBackOffAndAreLoggedWhileHeartbeatsContinue() throws IOException {
    assertBacksOff(following(), MessageProxy.Message::hasEntries, 30);
  }

  /** The chunks that succeed must not hide that no transfer does. */
  @Test
  void failingSnapshotsBackOffAndAreLoggedWhileHeartbeatsContinue() throws IOException {
    assertBacksOff(fallenBehind(), MessageProxy.Message::isLastPiece, 13);
  }

  /** The warning takes 10 s, and a busy machine only makes fewer attempts in that time. */
  private void assertBacksOff(
      Node follower, Predicate<MessageProxy.Message> fails, int maxAttempts) {
    Map<Long, Integer> attemptsByTerm = new ConcurrentHashMap<>();
    try (NodeLogLines log = new NodeLogLines()) {
      proxy.rule(message -> {
        if (!fails.test(message)) {
          return count(message);
        }
        attemptsByTerm.merge(message.term(), 1, Integer::sum);
        return false;
      });
      proxy.mend();
      cluster.write("b");
      log.await("WARNING sending data to 127.0.0.1:" + proxy.port() + " keeps failing");
      assertThat(attemptsByTerm.values()).isNotEmpty().allMatch(it -> it <= maxAttempts);
      assertThat(heartbeats).hasValueGreaterThan(HEARTBEATS);
      proxy.rule(_ -> true);
      Await.until("it catches up", () -> follower.machine().texts().contains("b"));
    }
  }

  /** Otherwise nobody could hand over to it until something else is written. */
  @Test
  void entriesWhoseAnswersAreLostCountAsReceived() throws IOException {
    Node follower = following();
    AtomicInteger losses = new AtomicInteger();
    proxy.rule(
        message -> !(message.hasEntries() && message.isSuccess() && losses.incrementAndGet() <= 2));
    cluster.write("b");
    Await.until("an answer is lost", () -> losses.get() >= 1);
    Await.until("it leads", () -> handedOver(cluster.leader(), follower));
  }

  /**
   * A leader that the follower is needed for would lose its office, and the next one begin anew.
   */
  @Test
  void heartbeatsContinueDuringASlowSnapshotTransfer() throws IOException {
    Node follower = fallenBehind();
    Node leader = cluster.leader();
    proxy.rule(this::isSlowAtFirst);
    proxy.mend();
    Await.until("heartbeats are answered", () -> heartbeats.get() > 0);
    cluster.stop(leader.id().equals("n1") ? "n2" : "n1");
    Await.until("it has the snapshot", () -> follower.machine().restores() > 0);
    cluster.write("b");
  }

  /** The first two pieces of each attempt take longer than a leader stays without answers. */
  private boolean isSlowAtFirst(MessageProxy.Message message) {
    count(message);
    if (message.isPiece() && !message.isAnswer() && message.pieceIndex() < 2) {
      int enough = heartbeatsOf.getOrDefault(message.term(), 0) + HEARTBEATS;
      Await.until(
          "heartbeats go on, or another leads",
          () ->
              heartbeatsOf.getOrDefault(message.term(), 0) >= enough
                  || newestTerm.get() > message.term());
    }
    return true;
  }

  @Test
  void aSlowSyncOfANewLogFileDelaysNeitherHeartbeatsNorVotes() throws IOException {
    Node follower = following();
    Node leader = cluster.leader();
    Node other = cluster.node(leader.id().equals("n1") ? "n2" : "n1");
    cluster.sync("n3").holdLogNames();
    for (int i = 0; i < 20; i++) {
      cluster.write(LARGE);
    }
    Await.until("its disk is waited for", () -> cluster.sync("n3").waiting() > 0);
    proxy.rule(this::count);
    Await.until("heartbeats are answered", () -> heartbeats.get() >= HEARTBEATS);
    Await.until("it votes", () -> handedOver(leader, other) && votes.get() > 0);
    assertThat(cluster.sync("n3").waiting()).isPositive();
    cluster.sync("n3").release();
    cluster.write("b");
    Await.until("it has all", () -> follower.machine().texts().contains("b"));
  }

  private static boolean handedOver(Node leader, Node to) {
    return to.isReady()
        || leader
            .engine()
            .transferLeadership(Optional.of(to.id()), Duration.ofSeconds(1))
            .toCompletableFuture()
            .join();
  }

  private boolean count(MessageProxy.Message message) {
    if (message.isAnswer() && message.isHeartbeat()) {
      heartbeats.incrementAndGet();
      heartbeatsOf.merge(message.term(), 1, Integer::sum);
      newestTerm.accumulateAndGet(message.term(), Math::max);
    } else if (message.isAnswer() && message.isVote()) {
      votes.incrementAndGet();
    }
    return true;
  }

  /** The third node, which one of the others leads. */
  private Node following() throws IOException {
    cluster.reachedBy("n3", proxy.port());
    cluster.startAll(List.of("n1", "n2"));
    cluster.write("a");
    Node follower = cluster.start("n3");
    Await.until("it follows", () -> follower.machine().texts().contains("a"));
    return follower;
  }

  /** The same once its way is cut, and the others' logs begin after what it has. */
  private Node fallenBehind() throws IOException {
    Node follower = following();
    proxy.cut();
    for (int i = 0; i < 18; i++) {
      cluster.write(LARGE);
    }
    for (String id : List.of("n1", "n2")) {
      var _ = cluster.node(id).engine().snapshot().toCompletableFuture().join();
    }
    Await.until(
        "the beginning of the log is deleted",
        () -> {
          cluster.write("more");
          return cluster.leader().engine().status().log().first() > 5;
        });
    return follower;
  }
}
