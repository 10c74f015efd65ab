package dev.incumbent.cluster.node;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.RejectedException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(240)
class OfflineBackupTest {
  @TempDir Path directory;

  @Test
  void s1_aClusterIsRestoredFromItsOnlySurvivorAndCanBeBackedUpAgain() throws Exception {
    Path file = directory.resolve("backup");
    try (TestCluster old = TestCluster.steady(directory.resolve("old"), 3)) {
      old.startAll(true);
      int survivor;
      try (TestSession session = new TestSession(1, old.addresses()).open()) {
        session.put(session.lead("orders", Revocation.AFTER_LEASE), "k", "v");
        survivor = old.addresses().indexOf(session.leader());
      }
      assertRejected(old.folder(survivor), "is in use");
      List.of(1, 2, 0).forEach(offset -> old.stop((survivor + offset) % 3));
      Files.write(file, readOnceReleased(old.folder(survivor)).bytes().toByteArray());
    }
    try (TestCluster restored = TestCluster.steady(directory.resolve("new"), 1)) {
      assertThat(Restore.prepare(file, restored.folder(0)).lastToken()).isEqualTo(1);
      restored.startAll(true);
      try (Coordinator client = restored.node(0).connect(ClientConfig.of("reader"))) {
        var read = Await.answer(client.store().get("k", Freshness.LINEARIZABLE));
        assertThat(read.value().orElseThrow().value()).isEqualTo(Bytes.utf8("v"));
      }
      restored.stop(0);

      CoordinatorState again = state(readOnceReleased(restored.folder(0)));
      assertThat(again.lastToken()).isGreaterThan(1 + Backup.MIN_OFFSET);
      assertThat(again.index()).isGreaterThan(Backup.MIN_OFFSET);
      assertThat(again.value("k").orElseThrow().value()).isEqualTo(Bytes.utf8("v"));
    }
  }

  @Test
  void readsTheSnapshotAndTheLogAfterItAndRepairsNothing() throws Exception {
    try (TestCluster cluster = TestCluster.steady(directory, 1)) {
      cluster.startAll(true);
      try (TestSession session = new TestSession(1, cluster.addresses()).open()) {
        SessionEvent.Granted grant = session.lead("orders", Revocation.AFTER_LEASE);
        session.put(grant, "first", "in the snapshot");
        writeUntilSnapshot(cluster.node(0), session, grant);
        session.put(grant, "last", "in the log");
      }
      cluster.stop(0);
      Path data = cluster.folder(0);
      Taken whole = readOnceReleased(data);
      Path log = openLog(data);
      byte[] bytes = Files.readAllBytes(log);
      byte[] torn = Arrays.copyOf(bytes, bytes.length + 1);
      torn[bytes.length] = 99;
      Files.write(log, torn);
      Map<Path, String> before = files(data);

      Taken backup = read(data);

      assertThat(files(data)).isEqualTo(before);
      assertThat(backup.index()).isEqualTo(whole.index());
      assertThat(state(backup).value("first").orElseThrow().value().toUtf8())
          .isEqualTo("in the snapshot");
      assertThat(state(backup).value("last").orElseThrow().value().toUtf8())
          .isEqualTo("in the log");
      Files.delete(log);
      assertRejected(data, "had committed entry");
    }
  }

  private static void writeUntilSnapshot(Node node, TestSession session, SessionEvent.Granted grant)
      throws Exception {
    String large = "x".repeat(60_000);
    while (Await.answer(node.status()).orElseThrow().snapshotIndex() < 0) {
      session.renew();
      session.put(grant, "filler", large);
    }
  }

  @Test
  void rejectsADirectoryWithoutAClusterAndCreatesNothing() {
    assertRejected(directory, "contains no cluster's data");
    assertRejected(directory.resolve("missing"), "does not exist");
    assertThat(directory).isEmptyDirectory();
  }

  private record Taken(ByteArrayOutputStream bytes, long index) {}

  private static Taken read(Path data) {
    try (FileChannel scratch =
        FileChannel.open(Files.createTempFile("values", ""), READ, WRITE, DELETE_ON_CLOSE)) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      return new Taken(out, OfflineBackup.write(data, out, scratch).index());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Closing a node is bounded, so it can hold its directory a little longer. */
  private static Taken readOnceReleased(Path data) {
    Await.until(() -> {
      try {
        return read(data).index() >= 0;
      } catch (RejectedException e) {
        assertThat(e).hasMessageContaining("is in use");
        return false;
      }
    });
    return read(data);
  }

  private static void assertRejected(Path data, String reason) {
    assertThatThrownBy(() -> read(data))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(reason);
  }

  private static CoordinatorState state(Taken backup) throws IOException {
    return Backup.read(
            new ByteArrayInputStream(backup.bytes().toByteArray()), StateConfig.defaults())
        .state();
  }

  private static Path openLog(Path data) throws IOException {
    return files(data).keySet().stream()
        .filter(file -> file.toString().contains("log_inprogress"))
        .findAny()
        .orElseThrow();
  }

  private static Map<Path, String> files(Path data) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> walk = Files.walk(data)) {
      for (Path file : walk.toList()) {
        files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return files;
  }
}
