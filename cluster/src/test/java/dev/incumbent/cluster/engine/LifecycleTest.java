package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.cluster.folder.DirectoryLock;
import dev.incumbent.error.RejectedException;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(180)
class LifecycleTest {

  private static final Duration BOUND = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void closesWithoutAQuorum() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3)) {
      Node alone = cluster.start("n1");
      assertThat(alone.submit("a")).isInstanceOf(SubmitOutcome.Refused.class);
      alone.engine().close();
      assertThat(alone.engine().status().role()).isEqualTo(EngineStatus.Role.STOPPED);
    }
  }

  @Test
  void endsWhatIsUnderWayAsUnknownWhenItIsClosed() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).startAll()) {
      cluster.write("a");
      Node leader = cluster.leader();
      cluster.nodes().stream()
          .filter(node -> !node.id().equals(leader.id()))
          .forEach(node -> cluster.sync(node.id()).hold());
      List<CompletableFuture<SubmitOutcome>> writes =
          IntStream.range(0, 30)
              .mapToObj(
                  _ -> leader.engine().submit(bytes("x".repeat(500_000))).toCompletableFuture())
              .toList();
      leader.engine().close();
      assertThat(writes).allSatisfy(outcome -> assertThat(outcome).isDone());
      assertThat(writes.getLast().join()).isNotInstanceOf(SubmitOutcome.Applied.class);
    }
  }

  @Test
  void refusesEverythingOnceClosed() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      node.engine().close();
      assertThat(node.submit("a")).isInstanceOf(SubmitOutcome.Refused.class);
      assertThatThrownBy(() -> node.engine().snapshot().toCompletableFuture().join())
          .hasMessageContaining("closed");
      Await.until("the loss was told", () -> node.listener().calls("lost").equals(List.of("lost")));
      assertThat(node.listener().calls("failure")).isEmpty();
    }
  }

  @Test
  void anEntryThatCannotBeAppliedStopsTheNode() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      cluster.write("a");
      assertThat(node.submit(LineMachine.POISON)).isInstanceOf(SubmitOutcome.Unknown.class);
      Await.until(
          "it was told",
          () -> node.listener().calls("failure").equals(List.of("failure poisoned")));
      Await.until(
          "it is out of service", () -> node.engine().status().role() == EngineStatus.Role.STOPPED);
      assertThat(node.machine().texts()).containsExactly("a");
      Await.until("the loss was told", () -> node.listener().calls("lost").equals(List.of("lost")));
    }
  }

  /** The library's thread that applies would run for ever, and whoever closes would wait for it. */
  @Test
  void closesThoughAnEntryCannotBeAppliedMeanwhile() throws IOException {
    // Closed only by the test: what never ends must not hold up the others.
    EngineCluster cluster = new EngineCluster(directory, 1).startAll();
    Node node = cluster.leader();
    CountDownLatch waitedFor = heldWhileApplied(node, LineMachine.POISON);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(node.engine()::close);
    Await.until("the entry is waited for", () -> waitsToApply(node));
    waitedFor.countDown();
    assertEnds(cluster, closed);
  }

  /**
   * As with a full disk: the library would close the log before all committed entries are applied.
   */
  @Test
  void closesThoughTheLogCannotBeWrittenMeanwhile() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 1).startAll();
    Node node = cluster.leader();
    CountDownLatch waitedFor = heldWhileApplied(node, "a");
    var committed = node.engine().submit(bytes("b"));
    Await.until(
        "an entry behind it is committed",
        () -> node.engine().status().log().committed() == node.engine().status().log().last());
    cluster.sync("n1").fail();
    submit(node, "x".repeat(500_000), 20);
    Await.until("the log fails", () -> !node.listener().calls("failure").isEmpty());
    CompletableFuture<Void> closed = CompletableFuture.runAsync(node.engine()::close);
    Await.until("the entries are waited for", () -> waitsToApply(node));
    waitedFor.countDown();
    assertEnds(cluster, closed);
    assertThat(node.machine().texts()).startsWith("a", "b");
    assertThat(committed).isCompleted();
  }

  /** Whoever submits would wait for the disk, with the locks that closing needs. */
  @Test
  void closesThoughAllThatMayBeOutstandingWaitsForTheDisk() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 1).startAll();
    Node node = cluster.leader();
    cluster.sync("n1").holdLog();
    int most = EngineLimits.defaults().maxOutstanding();
    Thread submits = new Thread(() -> submit(node, "x".repeat(15_000), most));
    submits.setDaemon(true);
    submits.start();
    Await.until(
        "all are submitted, or the log takes no more",
        () -> !submits.isAlive() || submits.getState() == Thread.State.TIMED_WAITING);
    assertEnds(cluster, CompletableFuture.runAsync(node.engine()::close));
    cluster.sync("n1").release();
  }

  /** It waits for half a minute. */
  @Test
  @Tag("long")
  void givesUpWaitingForAnEntryThatIsNotApplied() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 1).startAll();
    Node node = cluster.leader();
    CountDownLatch waitedFor = heldWhileApplied(node, "a");
    assertThat(CompletableFuture.runAsync(node.engine()::close)).succeedsWithin(BOUND);
    assertThat(isFree(cluster)).as("its folder, which it may still write to").isFalse();
    waitedFor.countDown();
    Await.until("its folder is free", () -> isFree(cluster));
  }

  /** Closing ends even if the library does not; the folder then stays in use. */
  private static void assertEnds(EngineCluster cluster, CompletableFuture<Void> closed) {
    assertThat(closed).succeedsWithin(BOUND);
    assertThat(isFree(cluster)).as("its folder is free").isTrue();
  }

  private static boolean isFree(EngineCluster cluster) {
    try {
      DirectoryLock.take(cluster.folder("n1")).close();
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RejectedException _) {
      return false;
    }
  }

  private static void submit(Node node, String line, int times) {
    byte[] entry = bytes(line);
    for (int i = 0; i < times; i++) {
      var _ = node.engine().submit(entry);
    }
  }

  /** Returns once the entry is being applied, which ends with the latch. */
  private static CountDownLatch heldWhileApplied(Node node, String line) {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch waitedFor = new CountDownLatch(1);
    node.machine()
        .beforeApply(() -> {
          begun.countDown();
          await(waitedFor);
        });
    submit(node, line, 1);
    await(begun);
    return waitedFor;
  }

  /** Whether whoever closes the node waits for the thread that applies. */
  private static boolean waitsToApply(Node node) {
    return !node.listener().calls("lost").isEmpty()
        && Thread.getAllStackTraces().values().stream()
            .flatMap(Arrays::stream)
            .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
  }

  @Test
  void refusesAPortInUse() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1);
        ServerSocket taken = new ServerSocket()) {
      EnginePeer.HostPort address = cluster.config("n1").group().self().raftAddress();
      taken.bind(new InetSocketAddress(address.host(), address.port()));
      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(address.toString());
    }
  }

  @Test
  void rejectsTheDirectoryOfAnotherGroup() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1)) {
      String other = "00000000-0000-4321-0000-000000008765";
      Files.createDirectories(cluster.folder("n1").resolve(other));
      assertThatThrownBy(() -> cluster.start("n1")).hasMessageContaining(other);
    }
  }

  @Test
  void refusesAnEntryOverTheBoundAndMoreThanTheBoundOutstanding() throws IOException {
    try (EngineCluster cluster =
        new EngineCluster(directory, 1).limits(new EngineLimits(10, 1, 100, 1 << 20)).startAll()) {
      Node node = cluster.leader();
      assertThat(node.submit("12345678901"))
          .isInstanceOfSatisfying(
              SubmitOutcome.Refused.class,
              refused -> assertThat(refused.why()).contains("11 bytes").contains("10"));
      CountDownLatch applied = new CountDownLatch(1);
      node.machine().beforeApply(() -> await(applied));
      CompletableFuture<SubmitOutcome> first =
          node.engine().submit(bytes("a")).toCompletableFuture();
      assertThat(node.submit("b"))
          .isInstanceOfSatisfying(
              SubmitOutcome.Refused.class,
              refused -> assertThat(refused.why()).contains("1 submissions"));
      applied.countDown();
      assertThat(first.join()).isInstanceOf(SubmitOutcome.Applied.class);
      assertThat(node.submit("c")).isInstanceOf(SubmitOutcome.Applied.class);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
