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
class PromiseWatchTest {
  private static final Duration PATIENCE = Duration.ofMillis(500);
  private static final Duration MOST = Duration.ofSeconds(1);

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  @TempDir private Path directory;

  @Test
  void callsARuleBrokenWhereProcessesHaveTheirTime() {
    PhaseFailedException failed = waitInVain(List.of("sleep", "60"), 1, Duration.ofSeconds(10));

    assertThat(failed.rule()).hasValue("L-1");
    // One digit: it has not waited for as long as it does on a busy machine.
    assertThat(failed).hasMessageMatching("timed out after \\d s waiting for a miracle.*");
  }

  @Test
  void callsNoRuleBrokenWhereProcessesWaitForAProcessor() {
    int more = 2 * Runtime.getRuntime().availableProcessors() + 2;

    PhaseFailedException failed =
        waitInVain(List.of("sh", "-c", "while :; do :; done"), more, MOST);

    assertThat(failed.rule()).isEmpty();
    assertThat(failed).hasMessageMatching("timed out after .*; its processes waited \\d+ s for .*");
  }

  @Test
  void saysWhatItWaitsForWhenThatTakesLong() throws InterruptedException {
    try (Narrator narrator = narrator()) {
      narrator.awaits("a miracle");
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (said.size() == 0 && System.nanoTime() < deadline) {
        Thread.sleep(20);
      }
    }
    assertThat(said.toString(StandardCharsets.UTF_8)).contains("… waiting for a miracle");
  }

  /** With so many processes of one program. */
  private PhaseFailedException waitInVain(List<String> program, int processes, Duration most) {
    try (ChildProcesses children = new ChildProcesses(directory);
        Narrator narrator = narrator()) {
      for (int i = 0; i < processes; i++) {
        var unused = children.start(program, "program-" + i, line -> {});
      }
      PromiseWatch watch = new PromiseWatch(children, new Disturbances(), narrator, PATIENCE, most);
      return catchThrowableOfType(
          PhaseFailedException.class, () -> watch.await("a miracle", "L-1", Optional::empty));
    }
  }

  private Narrator narrator() {
    return new Narrator(new PrintStream(said, true, StandardCharsets.UTF_8));
  }
}
