package dev.incumbent.lab.demo;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class DisturbancesTest {
  private static final Duration BOUND = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void tellsAnEndThatNobodyAskedForFromOneThatWasAskedFor() throws InterruptedException {
    Disturbances disturbances = new Disturbances();
    List<ChildProcess> started = new ArrayList<>();
    try (ChildProcesses children =
        new ChildProcesses(
            directory,
            child -> {
              started.add(child);
              disturbances.watch(child);
            })) {
      ChildProcess asked = waiting(children, "asked");
      ChildProcess surprised = waiting(children, "surprised");
      asked.signal("KILL");
      ProcessHandle.of(surprised.pid()).ifPresent(ProcessHandle::destroyForcibly);
      asked.onEnd().thenCombine(surprised.onEnd(), (a, b) -> true).orTimeout(60, SECONDS).join();

      assertThat(disturbances.any(BOUND)).isTrue();
      assertThat(started).containsExactly(asked, surprised);
      assertThat(disturbances.take()).containsExactly(surprised);
      assertThat(disturbances.any(Duration.ZERO)).isFalse();
    }
  }

  @Test
  void waitsForNoLineOfAProcessThatHasEnded() throws InterruptedException {
    try (ChildProcesses children = new ChildProcesses(directory)) {
      CandidateProcess candidate = new CandidateProcess("c1.1");
      candidate.started(
          children.java(
              "says",
              List.of(),
              List.of("dev.incumbent.cli.Main", "--version"),
              line -> candidate.said(line.replace("incumbent", "held 7"))));

      Optional<CandidateProcess.Line> said =
          candidate.await(CandidateProcess.word("held", 7), BOUND);
      Optional<CandidateProcess.Line> never =
          candidate.await(CandidateProcess.word("elected"), BOUND);

      assertThat(said).isPresent();
      assertThat(never).isEmpty();
      assertThat(candidate.child().awaitEnd(BOUND)).isTrue();
    }
  }

  /** A process that waits for a coordinator that is not there. */
  private static ChildProcess waiting(ChildProcesses children, String name) {
    return children.java(
        name,
        List.of(),
        List.of("dev.incumbent.cli.Main", "wait", "nothing", "--timeout", "1m"),
        line -> {});
  }
}
