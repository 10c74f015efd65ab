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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-8: a follower says of no entry that it has it before its disk does, however often it comes. */
@Tag("cluster")
@Timeout(180)
class EarlyAnswerTest {

  /** Each is answered later than entries that are answered at once. */
  private static final int HEARTBEATS = 3;

  /** Each is followed by an election, were it allowed to stand. */
  private static final int SOUNDINGS = 3;

  /** Several of its election timeouts. */
  private static final Duration ENOUGH = Duration.ofSeconds(10);

  @TempDir Path directory;

  private final AtomicInteger batches = new AtomicInteger();
  private final AtomicInteger answers = new AtomicInteger();
  private final AtomicInteger heartbeatsSince = new AtomicInteger();

  @Test
  void s8_entriesSentAgainAfterAResetAreAnsweredOnceTheyAreOnDisk() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 3);
    try (MessageProxy proxy = new MessageProxy(cluster.raftPort("n3"));
        cluster) {
      cluster.reachedBy("n3", proxy.port());
      cluster.startAll(List.of("n1", "n2"));
      cluster.write("a");
      Node follower = cluster.start("n3");
      Await.until("it follows", () -> follower.machine().texts().contains("a"));
      Node leader = cluster.leader();
      cluster.stop(leader.id().equals("n1") ? "n2" : "n1");
      cluster.write("b");
      cluster.sync("n3").holdLog();
      CompletableFuture<SubmitOutcome> write = submit(leader, "precious");
      Await.until("its disk is waited for", () -> cluster.sync("n3").isLogWaiting());
      assertNotAnsweredWhenSentAgain(proxy);
      assertThat(write.getNow(new SubmitOutcome.Unknown("not answered yet")))
          .isNotInstanceOf(SubmitOutcome.Applied.class);
      cluster.sync("n3").release();
      cluster.write("c");
    }
  }

  /** Until the disk comes to it, the library takes what replaces synced entries for synced. */
  @Test
  void s8_entriesThatReplaceOthersAreAnsweredOnceTheyAreOnDisk() throws IOException {
    try (Divided divided = new Divided()) {
      divided.letAnotherLead();
      assertNotAnsweredWhenSentAgain(divided.toFirst);
      assertNotAnsweredWhenSentAgain(divided.toFirst);
      divided.cluster.sync("n1").release();
      divided.cluster.write("b");
      Node first = divided.cluster.node("n1");
      Await.until("it follows", () -> first.machine().texts().contains("b"));
    }
  }

  /** As leader it would count itself for them. */
  @Test
  void s8_aNodeDoesNotCampaignWhileItsDiskDiffersFromItsLog() throws IOException {
    try (Divided divided = new Divided()) {
      divided.letAnotherLead();
      assertNotAnsweredWhenSentAgain(divided.toFirst);
      EngineCluster cluster = divided.cluster;
      Node leader = cluster.leader();
      MessageProxy toOther = leader.id().equals("n2") ? divided.toThird : divided.toSecond;
      AtomicInteger soundings = new AtomicInteger();
      AtomicInteger elections = new AtomicInteger();
      toOther.rule(message -> {
        soundings.addAndGet(message.isVote() && message.isAnswer() ? 1 : 0);
        elections.addAndGet(message.isElection() ? 1 : 0);
        return true;
      });
      toOther.mend();
      divided.toFirst.rule(message -> !message.isVote());
      cluster.stop(leader.id());
      long untilNanos = System.nanoTime() + ENOUGH.toNanos();
      Await.until(
          "it would stand, or the library itself waits for the disk",
          () -> soundings.get() >= SOUNDINGS || System.nanoTime() - untilNanos > 0);
      assertThat(elections).as("elections in which it stood").hasValue(0);
      cluster.sync("n1").release();
      Await.until("it leads", () -> cluster.node("n1").isReady());
      cluster.write("b");
    }
  }

  /** Three nodes, of which n1 has led alone: nobody else has its last entries. */
  private final class Divided implements AutoCloseable {
    private final EngineCluster cluster = new EngineCluster(directory, 3);
    private final MessageProxy toFirst = new MessageProxy(cluster.raftPort("n1"));
    private final MessageProxy toSecond = new MessageProxy(cluster.raftPort("n2"));
    private final MessageProxy toThird = new MessageProxy(cluster.raftPort("n3"));

    Divided() throws IOException {
      cluster.reachedBy("n2", toSecond.port());
      cluster.reachedBy("n3", toThird.port());
      Node first = cluster.start("n1");
      cluster.reachedBy("n1", toFirst.port());
      cluster.reachedBy("n2", cluster.raftPort("n2"));
      cluster.reachedBy("n3", cluster.raftPort("n3"));
      cluster.startAll(List.of("n2", "n3"));
      cluster.write("a");
      // Without answers to entries it may lose its office before it has written them.
      Await.until(
          "n1 has entries that nobody else has, the last on its way to the disk",
          () -> {
            List.of(toSecond, toThird).forEach(proxy -> proxy.rule(_ -> true));
            Await.until("n1 leads", () -> leads(cluster, first));
            List.of(toSecond, toThird).forEach(proxy -> proxy.rule(m -> !m.hasEntries()));
            return hasWrittenAlone(cluster, first);
          });
    }

    /** From then on n1 is reached, and reaches nobody. */
    void letAnotherLead() {
      List.of(toFirst, toSecond, toThird).forEach(MessageProxy::cut);
      Await.until(
          "another leads", () -> cluster.node("n2").isReady() || cluster.node("n3").isReady());
      toFirst.mend();
    }

    @Override
    public void close() throws IOException {
      cluster.close();
      toFirst.close();
      toSecond.close();
      toThird.close();
    }
  }

  private static boolean leads(EngineCluster cluster, Node wanted) {
    return wanted.isReady()
        || cluster
            .leader()
            .engine()
            .transferLeadership(Optional.of(wanted.id()), Duration.ofSeconds(2))
            .toCompletableFuture()
            .join();
  }

  /** Three entries are on the leader's disk, and one waits for it; false if it lost its office. */
  private static boolean hasWrittenAlone(EngineCluster cluster, Node leader) {
    WatchedSync disk = cluster.sync(leader.id());
    for (String line : List.of("x", "y", "z")) {
      int forced = disk.logForced();
      CompletableFuture<SubmitOutcome> written = submit(leader, line);
      Await.until("it is written", () -> disk.logForced() > forced || written.isDone());
      if (written.isDone()) {
        return false;
      }
    }
    disk.holdLog();
    CompletableFuture<SubmitOutcome> held = submit(leader, "held");
    Await.until("its disk is waited for", () -> disk.isLogWaiting() || held.isDone());
    if (held.isDone()) {
      disk.release();
    }
    return !held.isDone();
  }

  /** Two of these: with the first the entries come, with the second they come again. */
  private void assertNotAnsweredWhenSentAgain(MessageProxy proxy) {
    batches.set(0);
    heartbeatsSince.set(0);
    proxy.rule(this::count);
    proxy.reset();
    Await.until(
        "the entries are sent again, and heartbeats answered after them",
        () -> heartbeatsSince.get() >= HEARTBEATS);
    assertThat(answers).as("entries that it says it has").hasValue(0);
  }

  private boolean count(MessageProxy.Message message) {
    if (message.hasEntries() && message.isSuccess()) {
      answers.incrementAndGet();
    } else if (message.hasEntries() && !message.isAnswer()) {
      batches.incrementAndGet();
    } else if (message.isHeartbeat() && message.isAnswer() && batches.get() > 0) {
      heartbeatsSince.incrementAndGet();
    }
    return true;
  }

  private static CompletableFuture<SubmitOutcome> submit(Node leader, String line) {
    return leader.engine().submit(line.getBytes(StandardCharsets.UTF_8)).toCompletableFuture();
  }
}
