package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.CopyFile;
import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.NodeIdentity;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-1, restore: real nodes go on from a backup of a cluster that is gone. */
@Tag("cluster")
@Timeout(180)
class RestoreTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final int ATTEMPTS = 10;
  private static final Duration MAX_TTL = Duration.ofSeconds(5);
  private static final ClientConfig CLIENT =
      new ClientConfig(
          LeaseTimings.ofTtl(Duration.ofSeconds(4)), "test", Optional.of(Duration.ofSeconds(30)));

  @TempDir Path directory;

  private Path backup = Path.of("");
  private String cluster = "";
  private long lastToken;

  /** A cluster whose backup was taken while somebody led, and in which more was granted later. */
  @BeforeEach
  void losesACluster() throws Exception {
    backup = directory.resolve("backup");
    try (TestCluster old = new TestCluster(directory.resolve("old"), 1)) {
      Node node = start(old, 0);
      assertThat(node.awaitReady(TestCluster.BOUND)).isTrue();
      cluster = node.cluster().orElseThrow();
      try (Coordinator coordinator = node.connect(CLIENT)) {
        Leadership first = lead(coordinator, "anna", ORDERS);
        coordinator
            .store()
            .put(FencedStore.Writer.of(first), "k", Bytes.utf8("v"), OptionalLong.empty())
            .get();
        Files.write(backup, coordinator.elections().backup().get().toArray());
        lastToken = lead(coordinator, "bert", new ElectionName("billing")).token().value();
      }
    }
  }

  @Test
  void s1_goesOnUnderTheSameIdAboveEveryTokenOnceTheHoldOffHasPassed() throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve("new"), 3)) {
      for (int number = 0; number < 3; number++) {
        Restore.Summary summary = Restore.prepare(backup, restored.folder(number));
        assertThat(summary.cluster()).isEqualTo(cluster);
        assertThat(summary.lastToken()).isEqualTo(1);
        start(restored, number);
      }
      restored.awaitReady();
      assertThat(restored.node(2).cluster()).hasValue(cluster);
      try (Coordinator coordinator = restored.node(0).connect(CLIENT)) {
        assertHeldOff(coordinator);
        coordinator.elections().operate(ORDERS, new OperatorAct.Pause()).get();
      }
      restartAll(restored);
      assertThat(List.of(offset(restored, 1), offset(restored, 2)))
          .containsOnly(offset(restored, 0));
      try (Coordinator coordinator = restored.node(1).connect(CLIENT)) {
        ElectionView after = view(coordinator);
        assertThat(after.conditions().heldOff()).as("the hold-off is over for good").isFalse();
        assertThat(after.conditions().paused()).isTrue();
      }
    }
  }

  private static long offset(TestCluster nodes, int number) throws Exception {
    NodeIdentity identity = DataDirectory.findIdentity(nodes.folder(number)).orElseThrow();
    return identity.group().orElseThrow().settings().copy().orElseThrow().offset();
  }

  @Test
  void s1_aSecondRestoreOfOneBackupStartsAboveTheTokensOfTheFirst() throws Exception {
    long first = firstTokenAfterARestore("first");

    assertThat(firstTokenAfterARestore("second")).isGreaterThan(first);
  }

  private long firstTokenAfterARestore(String name) throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve(name), 1)) {
      Restore.prepare(backup, restored.folder(0));
      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
      long offset = offset(restored, 0);
      restored.stop(0);
      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
      try (Coordinator coordinator = restored.node(0).connect(CLIENT)) {
        long token = lead(coordinator, "carl", ORDERS).token().value();
        assertThat(token).as("a restart keeps the offset").isBetween(offset + 2, offset + 100);
        return token;
      }
    }
  }

  /** Nothing is granted for one maximum TTL, less what passed before the look. */
  private void assertHeldOff(Coordinator coordinator) throws Exception {
    long start = System.nanoTime();
    ElectionView before = view(coordinator);
    assertThat(before.holder()).isEmpty();
    assertThat(before.conditions().heldOff()).isTrue();
    assertThat(before.history()).hasSize(1);
    assertThat(before.history().getFirst().reason()).isEqualTo(EndReason.RESTORED);

    Leadership leadership = lead(coordinator, "carl", ORDERS);

    assertThat(leadership.token().value()).isGreaterThan(1L << 32).isGreaterThan(lastToken);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
    var stored = coordinator.store().get("k", Freshness.LINEARIZABLE).get();
    assertThat(stored.value().orElseThrow().value()).isEqualTo(Bytes.utf8("v"));
    assertThat(stored.index()).isGreaterThan(1L << 32);
  }

  @Test
  void overwritesNoClusterAndTakesOneBackupOnly() throws Exception {
    try (TestCluster running = new TestCluster(directory.resolve("new"), 1)) {
      Restore.prepare(backup, running.folder(0));
      assertThatThrownBy(() -> Restore.prepare(backup, running.folder(0)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("already contains a backup");
      assertThat(start(running, 0).awaitReady(TestCluster.BOUND)).isTrue();
      running.stop(0);
      assertThatThrownBy(() -> Restore.prepare(backup, running.folder(0)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("belongs to cluster " + cluster)
          .hasMessageContaining("never overwritten");
    }
  }

  @Test
  void refusesWhatIsNoBackup() throws Exception {
    Path noBackup = directory.resolve("no-backup");
    byte[] bytes = Files.readAllBytes(backup);
    bytes[bytes.length / 2] ^= 1;
    Files.write(noBackup, bytes);

    Path empty = Files.createDirectory(directory.resolve("empty"));

    for (Path data : List.of(directory.resolve("new/data"), empty)) {
      assertThatThrownBy(() -> Restore.prepare(noBackup, data))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("not a complete, unmodified backup");
      assertThatThrownBy(() -> Restore.prepare(directory, data))
          .hasMessageContaining("is a directory");
    }
    assertThat(directory.resolve("new")).doesNotExist();
    assertThat(empty).isEmptyDirectory();
  }

  @Test
  void refusesTheDirectoryOfAnInterruptedRestoreUntilItIsRepeated() throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve("new"), 1)) {
      Path data = restored.folder(0);
      CopyFile.Content<Void> killed =
          out -> {
            out.write(new byte[100_000]);
            throw new IllegalStateException("killed");
          };
      assertThatThrownBy(() -> CopyFile.write(data, () -> 1, killed)).hasMessage("killed");
      assertUnfinished(restored);
      Path damaged = Files.writeString(directory.resolve("damaged"), "INCS");
      assertThatThrownBy(() -> Restore.prepare(damaged, data)).hasMessageContaining("truncated");
      assertUnfinished(restored);

      Restore.prepare(backup, data);

      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
      assertThat(restored.node(0).cluster()).hasValue(cluster);
    }
  }

  /** 0.12.0 wrote the node's identity first, and would form a cluster beside the partial file. */
  @Test
  void refusesAnInterruptedRestoreOfAnEarlierReleaseUnlessItHasAClusterByNow() throws Exception {
    try (TestCluster nodes = new TestCluster(directory.resolve("new"), 1)) {
      DataDirectory.open(nodes.folder(0), () -> 1).close();
      Path partial = Files.createFile(nodes.folder(0).resolve("copy.tmp"));
      assertUnfinished(nodes);
      Restore.prepare(backup, nodes.folder(0));
      assertThat(start(nodes, 0).awaitReady(TestCluster.BOUND)).isTrue();
      nodes.stop(0);

      Files.createFile(partial);

      assertThat(start(nodes, 0).awaitReady(TestCluster.BOUND)).isTrue();
    }
  }

  private static void assertUnfinished(TestCluster nodes) {
    for (boolean bootstrap : List.of(true, false)) {
      NodeConfig config = nodes.config(0).bootstrap(bootstrap).build();
      assertThatThrownBy(() -> Node.check(config)).hasMessageContaining("did not finish");
      assertThatThrownBy(() -> Node.start(config).close())
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("did not finish: repeat 'incumbent restore'");
    }
  }

  @Test
  void closesWhatItCreatesToOtherUsersAndLeavesTheGroupToTheUmask() throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve("new"), 1)) {
      Path data = restored.folder(0);
      Restore.prepare(backup, data);
      Path raft = Files.createDirectory(data.resolve("raft"));
      Files.setAttribute(raft, "unix:mode", 02775);
      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
      restored.stop(0);

      assertThat(mode(raft)).as("as an earlier release left it").isEqualTo(02770);
      int ofFiles = mode(Files.createFile(directory.resolve("file"))) & ~07;
      int ofDirectories = mode(Files.createDirectory(directory.resolve("directory"))) & ~07;
      assertThat(List.of(data, directory.resolve("new"))).allMatch(it -> mode(it) == ofDirectories);
      try (Stream<Path> files = Files.list(data)) {
        assertThat(files.filter(Files::isRegularFile))
            .contains(data.resolve("copy"), data.resolve("raft.committed"))
            .allMatch(it -> mode(it) == ofFiles);
      }
    }
  }

  private static int mode(Path path) {
    try {
      return (Integer) Files.getAttribute(path, "unix:mode") & 07777;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void refusesAMaximumTtlThatTheOldLeasesOutlast() throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve("new"), 1)) {
      Restore.prepare(backup, restored.folder(0));
      NodeConfig config = restored.config(0).bootstrap(true).maxTtl(Duration.ofMillis(500)).build();

      assertThatThrownBy(() -> Node.start(config))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("4000 ms")
          .hasMessageContaining("NodeConfig.maxTtl");
      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
    }
  }

  @Test
  void rejectsADirectoryThatHasLostTheBackup() throws Exception {
    try (TestCluster restored = new TestCluster(directory.resolve("new"), 1)) {
      Restore.prepare(backup, restored.folder(0));
      assertThat(start(restored, 0).awaitReady(TestCluster.BOUND)).isTrue();
      restored.stop(0);
      Files.delete(restored.folder(0).resolve("copy"));

      Node node = start(restored, 0);

      assertThatThrownBy(() -> node.awaitReady(TestCluster.BOUND))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("is missing the backup");
    }
  }

  /**
   * A member is lost, and a backup is restored at its address while the others run on: each cluster
   * takes the other's nodes for strangers.
   */
  @Test
  void s10_s11_aRestoredNodeIsNoMemberOfTheOldClusterThatStillRuns() throws Exception {
    try (TestCluster old = new TestCluster(directory.resolve("three"), 3)) {
      old.startAll(true);
      try (Coordinator coordinator = old.node(0).connect(CLIENT)) {
        lead(coordinator, "anna", ORDERS);
        Files.write(backup, coordinator.elections().backup().get().toArray());
      }
      old.stop(2);
      Path data = directory.resolve("restored");
      Restore.prepare(backup, data);
      NodeConfig atTheLostOnesAddress =
          NodeConfig.of(old.address(2), data)
              .raftPort(old.config(2).build().raft().port())
              .peers(old.address(2))
              .maxTtl(MAX_TTL)
              .electionTimeout(Duration.ofSeconds(1), Duration.ofMillis(1_500))
              .bootstrap(true)
              .build();
      try (Node restored = Node.start(atTheLostOnesAddress);
          Coordinator coordinator = restored.connect(CLIENT)) {
        assertThat(restored.awaitReady(TestCluster.BOUND)).isTrue();
        assertThat(restored.cluster()).isEqualTo(old.node(0).cluster());
        assertThat(lead(coordinator, "bert", ORDERS).token().value()).isGreaterThan(1L << 32);
        assertThat(view(coordinator).holder()).isPresent();
      }
    }
  }

  private static void restartAll(TestCluster restored) throws InterruptedException {
    for (int number = 0; number < 3; number++) {
      restored.stop(number);
    }
    for (int number = 0; number < 3; number++) {
      start(restored, number);
    }
    restored.awaitReady();
  }

  private static Node start(TestCluster nodes, int number) {
    return nodes.start(number, nodes.config(number).maxTtl(MAX_TTL).bootstrap(true).build());
  }

  /** On a busy machine a majority may be late once. */
  private static ElectionView view(Coordinator coordinator) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        Optional<Elections.Listed> listed =
            coordinator.elections().find(ORDERS, Freshness.LINEARIZABLE).get().value();
        return listed.orElseThrow().view();
      } catch (ExecutionException e) {
        if (attempt == ATTEMPTS || !(e.getCause() instanceof UnavailableException)) {
          throw e;
        }
      }
    }
  }

  /** Campaigns until it leads; the leadership goes on until the coordinator is closed. */
  private static Leadership lead(Coordinator coordinator, String name, ElectionName election)
      throws Exception {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    CampaignConfig config =
        CampaignConfig.of(election, new CandidateName(name))
            .revocation(Revocation.AFTER_LEASE)
            .build();
    Candidacy _ =
        coordinator.campaign(
            config,
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
            });
    return leads.get(60, TimeUnit.SECONDS);
  }
}
