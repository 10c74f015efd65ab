package dev.incumbent.examples.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the kit cannot show, since all its clients are in one process. */
@Tag("client")
@Timeout(120)
final class FilesProcessesTest {
  private static final ElectionName ELECTION = new ElectionName("nightly");

  @TempDir private Path folder;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endProcesses() throws InterruptedException {
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void anotherProcessLeadsAfterTheLeaderWasKilled() throws Exception {
    Process leader = start(Leader.class);
    long token = Long.parseLong(leader.inputReader().readLine());

    try (Coordinator second = connect(folder.toString())) {
      CompletableFuture<Long> next = lead(second, "second");
      assertThat(next).isNotDone();
      leader.destroyForcibly().waitFor();

      assertThat(next.get()).isGreaterThan(token);
    }
  }

  @Test
  void processesThatAreKilledWhileTheyWriteLoseNoWrite() throws Exception {
    List<Process> writers = List.of(start(Writer.class), start(Writer.class));
    List<Long> written = new ArrayList<>();
    for (Process writer : writers) {
      for (int i = 0; i < 50; i++) {
        written.add(Long.parseLong(writer.inputReader().readLine()));
      }
    }
    for (Process writer : writers) {
      writer.toHandle().destroyForcibly(); // The process's own method closes what it printed.
      writer.inputReader().lines().map(Long::parseLong).forEach(written::add);
    }

    assertNoneIsLost(written, writers.size());
  }

  @Test
  void aProcessThatIsStoppedWhileItWritesLosesNoWrite() throws Exception {
    Process writer = start(Writer.class);
    FilesStore store = new FilesStore(folder, Duration.ofMillis(100));
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      written.add(Long.parseLong(writer.inputReader().readLine()));
      ProcessSignals.send("STOP", writer.pid());
      long version = store.read(ELECTION).orElseThrow().version();
      try {
        if (store.compareAndSet(ELECTION, version, record(version + 1))) {
          written.add(version + 1);
        }
      } catch (UnavailableException e) {
        assertThat(e).hasMessageContaining("another process has locked it");
      }
      ProcessSignals.send("CONT", writer.pid());
    }
    writer.toHandle().destroyForcibly();
    writer.inputReader().lines().map(Long::parseLong).forEach(written::add);

    assertNoneIsLost(written, 1);
  }

  /** Each process may have been killed between its last write and its word of it. */
  private void assertNoneIsLost(List<Long> written, long killed) {
    FilesStore store = new FilesStore(folder, Duration.ofSeconds(10));
    long version = store.read(ELECTION).orElseThrow().version();
    assertThat(written).doesNotHaveDuplicates();
    assertThat(version - written.size()).isBetween(0L, killed);
    assertThat(store.compareAndSet(ELECTION, version, record(version + 1))).isTrue();
  }

  private Process start(Class<?> program) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classes,
                program.getName(),
                folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    started.add(process);
    return process;
  }

  private static Coordinator connect(String folder) {
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofSeconds(2));
    return Coordinators.connect(
        "files:" + folder, new ClientConfig(timings, "test", Optional.empty()));
  }

  /** The token, once it leads; it does so until it is closed. */
  private static CompletableFuture<Long> lead(Coordinator coordinator, String candidate) {
    CompletableFuture<Long> token = new CompletableFuture<>();
    coordinator.campaign(
        CampaignConfig.of(ELECTION, new CandidateName(candidate)).build(),
        leadership -> {
          token.complete(leadership.token().value());
          leadership.stopSignal().await();
        });
    return token;
  }

  private static StoredRecord record(long version) {
    return new StoredRecord(version, 0, "", Bytes.EMPTY);
  }

  /** Leads until it is killed, and prints its token. */
  static final class Leader {
    public static void main(String[] args) throws Exception {
      try (Coordinator first = connect(args[0])) {
        System.out.println(lead(first, "first").get());
        Thread.currentThread().join();
      }
    }
  }

  /** Adds one to the version until it is killed, and prints each that it wrote. */
  static final class Writer {
    public static void main(String[] args) {
      FilesStore store = new FilesStore(Path.of(args[0]), Duration.ofSeconds(10));
      while (true) {
        long version = store.read(ELECTION).map(StoredRecord::version).orElse(0L);
        if (store.compareAndSet(ELECTION, version, record(version + 1))) {
          System.out.println(version + 1);
        }
      }
    }
  }
}
