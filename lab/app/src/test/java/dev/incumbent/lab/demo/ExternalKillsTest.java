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
class ExternalKillsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  @Test
  void distinguishesAnExternalKillFromTheDemosOwn() throws InterruptedException {
    ExternalKills externalKills = new ExternalKills();
    List<ChildProcess> started = new ArrayList<>();
    try (ChildProcesses children =
        new ChildProcesses(
            directory,
            child -> {
              started.add(child);
              externalKills.watch(child);
            })) {
      ChildProcess expected = waiting(children, "asked");
      ChildProcess external = waiting(children, "surprised");
      expected.signal("KILL");
      ProcessHandle.of(external.pid()).ifPresent(ProcessHandle::destroyForcibly);
      expected.onEnd().thenCombine(external.onEnd(), (_, _) -> true).orTimeout(60, SECONDS).join();

      assertThat(externalKills.awaitAny(TIMEOUT)).isTrue();
      assertThat(started).containsExactly(expected, external);
      assertThat(externalKills.drain()).containsExactly(external);
      assertThat(externalKills.awaitAny(Duration.ZERO)).isFalse();
    }
  }

  @Test
  void stopsWaitingForALineWhenTheProcessExits() throws InterruptedException {
    try (ChildProcesses children = new ChildProcesses(directory)) {
      CandidateProcess candidate = new CandidateProcess("c1.1");
      candidate.started(
          children.java(
              "says",
              List.of(),
              List.of("dev.incumbent.cli.Main", "--version"),
              line -> candidate.addLine(line.replace("incumbent", "held 7"))));

      Optional<CandidateProcess.Line> printed =
          candidate.await(CandidateProcess.event("held", 7), TIMEOUT);
      Optional<CandidateProcess.Line> never =
          candidate.await(CandidateProcess.event("elected"), TIMEOUT);

      assertThat(printed).isPresent();
      assertThat(never).isEmpty();
      assertThat(candidate.child().awaitEnd(TIMEOUT)).isTrue();
    }
  }

  /** Starts a process that waits for a coordinator that does not exist. */
  private static ChildProcess waiting(ChildProcesses children, String name) {
    return children.java(
        name,
        List.of(),
        List.of("dev.incumbent.cli.Main", "wait", "nothing", "--timeout", "1m"),
        _ -> {});
  }
}
