package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.locks.CounterProgram.Stall;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The scenario of Martin Kleppmann's "How to do distributed locking": a process locks a key, reads,
 * pauses beyond its lease, and writes after the next holder has.
 */
@Tag("postgresql")
final class PausedHolderTest {
  private PostgresServer server;
  private CounterProcesses processes;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = PostgresServer.begin();
    processes = new CounterProcesses(directory, server.url(), server.url());
  }

  @AfterEach
  void stop() throws Exception {
    processes.close();
    server.destroy();
  }

  @Test
  void k1_rejectsThePausedHoldersWriteWhichOverwritesTheControl() throws Exception {
    assertThat(writeAfterSuccessor(Stall.BEFORE_WRITE))
        .containsExactly("rejected STALE_TOKEN", "threw StaleTokenException");
    assertThat(processes.lostUpdates("control")).isPositive();
  }

  @Test
  void k1_databaseRejectsTheTokenOfAHolderWhoseClockWasPaused() throws Exception {
    assertThat(writeAfterSuccessor(Stall.BEFORE_WRITE_WITH_STOPPED_CLOCK))
        .containsExactly("rejected STALE_TOKEN", "threw StaleTokenException");
    assertThat(processes.lostUpdates("control")).isPositive();
  }

  @Test
  void k1_successorEndsThePausedHoldersOpenTransaction() throws Exception {
    assertThat(writeAfterSuccessor(Stall.BEFORE_COMMIT))
        .containsExactly("committing", "rejected STALE_TOKEN", "threw StaleTokenException");
  }

  /** Returns what the paused holder reports after it has resumed. */
  private List<String> writeAfterSuccessor(Stall place) throws Exception {
    ChildProcess paused = processes.start("paused");
    ChildProcess successor = processes.start("successor");
    String attempt = processes.stall(paused, place);
    processes.pause(paused);

    successor.say(Stall.NOWHERE.name());
    Await.until("the successor has written", () -> processes.counter("fenced", 0) == 1);
    List<String> events = processes.resume(paused, attempt);

    assertThat(processes.counter("fenced", 0)).isEqualTo(1);
    processes.assertThatNoFencedUpdateIsLost();
    return events;
  }
}
