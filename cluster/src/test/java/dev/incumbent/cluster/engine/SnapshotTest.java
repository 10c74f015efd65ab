package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(180)
class SnapshotTest {

  private static final String LARGE = "x".repeat(500_000);

  @TempDir Path directory;

  @Test
  void appliesOnWhileASnapshotIsWritten() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      cluster.write("a");
      CountDownLatch written = new CountDownLatch(1);
      node.machine().beforeWrite(() -> awaitLatch(written));
      long index = node.engine().status().log().applied();
      CompletableFuture<Long> snapshot = node.engine().snapshot().toCompletableFuture();
      Await.until("the snapshot was begun", () -> hasUnfinishedSnapshot(cluster));
      cluster.write("b");
      assertThat(snapshot).isNotDone();
      assertThat(node.engine().status().log().snapshot()).isEqualTo(-1);
      written.countDown();
      assertThat(snapshot.join()).isEqualTo(index);
      assertThat(node.engine().status().log().snapshot()).isEqualTo(index);
    }
    assertThat(restarted().texts()).containsExactly("a", "b");
  }

  @Test
  void startsFromTheNewestSnapshotAndTheLogAfterIt() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      cluster.write("a");
      snapshot(cluster.leader());
      cluster.write("b");
      snapshot(cluster.leader());
      cluster.write("c");
    }
    LineMachine machine = restarted();
    assertThat(machine.restores()).isEqualTo(1);
    assertThat(machine.texts()).containsExactly("a", "b", "c");
  }

  @Test
  void writesASnapshotAfterTheGivenNumberOfEntriesAndKeepsTwo() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).limits(every(50)).startAll()) {
      for (int i = 0; i < 400; i++) {
        cluster.write("line " + i);
      }
      Node node = cluster.leader();
      Await.until(
          "the newest snapshot is at most 100 entries behind",
          () -> node.engine().status().log().snapshot() >= 300);
      Await.until("two are kept", () -> snapshotFiles(cluster).size() == 2);
    }
    assertThat(restarted().texts())
        .isEqualTo(IntStream.range(0, 400).mapToObj(i -> "line " + i).toList());
  }

  /** Large entries fill a disk long before there are many of them. */
  @Test
  void writesASnapshotAfterTheGivenBytesAndDeletesTheLogBeforeIt() throws IOException {
    EngineLimits limits = everyBytes(10_000_000);
    try (EngineCluster cluster = new EngineCluster(directory, 1).limits(limits).startAll()) {
      Node node = cluster.leader();
      for (int i = 0; i < 19; i++) {
        cluster.write(LARGE);
      }
      assertThat(snapshotFiles(cluster)).isEmpty();
      for (int i = 0; i < 2; i++) {
        cluster.write(LARGE);
      }
      Await.until("a snapshot is written", () -> node.engine().status().log().snapshot() >= 20);
      cluster.write("more");
      Await.until("the log before it is deleted", () -> first(node) > 10);
    }
  }

  @Test
  void aFailedWriteIsReportedAndDoesNotCountAsASnapshot() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      Node node = cluster.leader();
      cluster.write("a");
      node.machine()
          .beforeWrite(() -> {
            throw new IOException("disk full");
          });
      CompletableFuture<Long> snapshot = node.engine().snapshot().toCompletableFuture();
      assertThatThrownBy(snapshot::join).hasMessageContaining("disk full");
      assertThat(node.engine().status().log().snapshot()).isEqualTo(-1);
      assertThat(snapshotFiles(cluster)).isEmpty();
      Await.until(
          "it was told",
          () -> node.listener().calls("snapshot failed").contains("snapshot failed disk full"));
      node.machine().beforeWrite(() -> {});
      assertThat(snapshot(node)).isPositive();
      assertThat(node.listener().calls("failure")).isEmpty();
    }
  }

  @Test
  void anUnfinishedFileIsNoSnapshot() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      cluster.write("a");
      snapshot(cluster.leader());
      Path snapshots = cluster.group("n1").resolve("sm");
      Files.writeString(snapshots.resolve("snapshot.9_900.unfinished"), "half");
      Files.writeString(snapshots.resolve("snapshot.9_901"), "no digest");
    }
    assertThat(restarted().texts()).containsExactly("a");
  }

  @Test
  void deletesTheLogBeforeTheSnapshotAndSendsTheSnapshotToANodeThatMissedIt() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 3).limits(every(5)).startAll()) {
      cluster.write("a");
      String absent = cluster.other(cluster.leader()).id();
      cluster.stop(absent);
      writePastPurge(cluster);
      Node back = cluster.start(absent);
      Await.until(
          "the node that was away has everything",
          () -> back.machine().texts().equals(cluster.leader().machine().texts()));
      assertThat(back.machine().restores()).isPositive();
      cluster.write("b");
      Await.until("and follows again", () -> back.machine().texts().contains("b"));
    }
  }

  @Test
  void installsASnapshotOnALiveFollowerThatFellBehind() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 3).limits(every(5));
    try (TcpProxy proxy = new TcpProxy(cluster.raftPort("n3"));
        cluster) {
      cluster.reachedBy("n3", proxy.port());
      cluster.startAll(List.of("n1", "n2"));
      cluster.write("a");
      Node behind = cluster.start("n3");
      Await.until("it follows", () -> behind.machine().texts().contains("a"));
      proxy.cut();
      writePastPurge(cluster);
      assertThat(behind.machine().restores()).isZero();
      proxy.mend();
      Await.until(
          "the follower has everything",
          () -> behind.machine().texts().equals(cluster.leader().machine().texts()));
      assertThat(behind.machine().restores()).isPositive();
      cluster.write("b");
      Await.until("and follows again", () -> behind.machine().texts().contains("b"));
      assertThat(behind.listener().calls("failure")).isEmpty();
    }
  }

  private static long first(Node node) {
    return node.engine().status().log().first();
  }

  @Test
  void finishesAnInstallThatACrashInterrupted() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      cluster.write("a");
      snapshot(cluster.leader());
    }
    Path group = new EngineCluster(directory, 1).group("n1");
    Files.move(group.resolve("sm"), group.resolve("sm.tmp20260101-000000.000"));
    Files.createDirectories(group.resolve("tmp/snapshot-x"));
    assertThat(restarted().texts()).containsExactly("a");
    assertThat(group.resolve("tmp")).doesNotExist();
  }

  private static void writePastPurge(EngineCluster cluster) {
    for (int i = 0; i < 18; i++) {
      cluster.write(LARGE);
    }
    cluster.write("last");
    Await.until(
        "the leader has deleted the beginning of its log",
        () -> {
          cluster.write("more");
          return first(cluster.leader()) > 5;
        });
  }

  private LineMachine restarted() throws IOException {
    try (EngineCluster cluster = new EngineCluster(directory, 1).startAll()) {
      return cluster.leader().machine();
    }
  }

  private static long snapshot(Node node) {
    return node.engine().snapshot().toCompletableFuture().join();
  }

  private static EngineLimits every(long entries) {
    EngineLimits defaults = EngineLimits.defaults();
    return new EngineLimits(
        defaults.maxEntryBytes(),
        defaults.maxOutstanding(),
        entries,
        defaults.snapshotEveryBytes());
  }

  private static EngineLimits everyBytes(long bytes) {
    EngineLimits defaults = EngineLimits.defaults();
    return new EngineLimits(
        defaults.maxEntryBytes(),
        defaults.maxOutstanding(),
        defaults.snapshotEveryEntries(),
        bytes);
  }

  private static boolean hasUnfinishedSnapshot(EngineCluster cluster) {
    return names(cluster).stream().anyMatch(name -> name.endsWith(".unfinished"));
  }

  private static List<String> snapshotFiles(EngineCluster cluster) {
    return names(cluster).stream().filter(name -> name.matches("snapshot\\.\\d+_\\d+")).toList();
  }

  private static List<String> names(EngineCluster cluster) {
    try (Stream<Path> files = Files.list(cluster.group("n1").resolve("sm"))) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitLatch(CountDownLatch latch) throws IOException {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }
}
