package dev.incumbent.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.incumbent.cli.dev.ChildProcesses;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class LivenessWatchTest {
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(1);

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  @TempDir private Path directory;

  @Test
  void reportsAViolationIfTheProcessesHadCpuTime() {
    PhaseFailedException failed = awaitTimeout(List.of("sleep", "60"), 1, Duration.ofSeconds(10));

    assertThat(failed.rule()).hasValue("L-1");
    // One digit shows that it did not wait for the busy timeout.
    assertThat(failed).hasMessageMatching("timed out after \\d s waiting for a miracle.*");
  }

  @Test
  void isInconclusiveIfTheProcessesWereStarved() {
    int processes = 2 * Runtime.getRuntime().availableProcessors() + 2;

    PhaseFailedException failed =
        awaitTimeout(List.of("sh", "-c", "while :; do :; done"), processes, BUSY_TIMEOUT);

    assertThat(failed.rule()).isEmpty();
    assertThat(failed).hasMessageMatching("timed out after .*; its processes waited \\d+ s for .*");
  }

  @Test
  void printsAReminderDuringALongWait() throws InterruptedException {
    try (Narrator narrator = narrator()) {
      narrator.waitingFor("a miracle");
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (output.size() == 0 && System.nanoTime() < deadline) {
        Thread.sleep(20);
      }
    }
    assertThat(output.toString(StandardCharsets.UTF_8)).contains("… waiting for a miracle");
  }

  /** Waits while that many processes of one program run. */
  private PhaseFailedException awaitTimeout(
      List<String> program, int processes, Duration busyTimeout) {
    try (ChildProcesses children = new ChildProcesses(directory);
        Narrator narrator = narrator()) {
      for (int i = 0; i < processes; i++) {
        var _ = children.start(program, "program-" + i, _ -> {});
      }
      LivenessWatch watch =
          new LivenessWatch(children, new ExternalKills(), narrator, TIMEOUT, busyTimeout);
      return catchThrowableOfType(
          PhaseFailedException.class, () -> watch.await("a miracle", "L-1", Optional::empty));
    }
  }

  private Narrator narrator() {
    return new Narrator(new PrintStream(output, true, StandardCharsets.UTF_8));
  }
}
