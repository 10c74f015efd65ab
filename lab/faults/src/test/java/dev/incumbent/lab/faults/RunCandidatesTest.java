package dev.incumbent.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunCandidatesTest {
  private static final Duration TTL = Duration.ofSeconds(2);

  @TempDir private Path directory;

  @Test
  void groupsProcessesWithTheSameTokenIntoOneCommand() throws IOException {
    RunCandidates commands = new RunCandidates(directory, TTL);
    write(commands, "r1.1", "7 100 50\n7 101 40\n7 101 90\n9 102 120\n9 102 1");

    assertThat(commands.all(_ -> true))
        .containsExactly(ran("r1.1", 7, true, 40, 90), ran("r1.1", 9, true, 120, 120));
    assertThat(commands.lastHeartbeatNanos("r1.1")).isEqualTo(120);
  }

  @Test
  void aCandidateThatNeverLedRanNothing() {
    RunCandidates commands = new RunCandidates(directory, TTL);
    List<String> _ = commands.arguments("incumbent://n1:1", "r1", "r1.1");

    assertThat(commands.all(_ -> true)).isEmpty();
    assertThat(commands.lastHeartbeatNanos("r1.1")).isZero();
  }

  @Test
  void exemptsOnlyTheIncarnationWithExcessiveDrift() throws IOException {
    RunCandidates commands = new RunCandidates(directory, TTL);
    write(commands, "r1.1", "7 100 50\n");
    write(commands, "r1.2", "9 100 60\n");

    assertThat(commands.all(p -> p.equals("r1.2")))
        .containsExactly(ran("r1.1", 7, false, 50, 50), ran("r1.2", 9, true, 60, 60));
  }

  /** A candidate's last argument is the path of its command's log. */
  private static void write(RunCandidates commands, String incarnation, String lines)
      throws IOException {
    List<String> arguments = commands.arguments("incumbent://n1:1", "r1", incarnation);
    Files.writeString(Path.of(arguments.getLast()), lines);
  }

  private static HistoryEvent ran(
      String process, long token, boolean exclusive, long first, long last) {
    return new HistoryEvent.Ran(
        process, RunCandidates.ELECTION, token, exclusive, TTL.toNanos(), first, last);
  }
}
