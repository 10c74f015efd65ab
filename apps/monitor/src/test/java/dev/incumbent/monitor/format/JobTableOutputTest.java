package dev.incumbent.monitor.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JobTableOutputTest {
  @Test
  void marksTheErrorOfASuccessfulRunAsAnEarlierOne() {
    assertThat(line(RunState.SUCCEEDED)).endsWith("; earlier error: declined");
    assertThat(line(RunState.FAILED)).endsWith("; declined");
  }

  private static String line(RunState state) {
    Instant at = Instant.EPOCH;
    Optional<Instant> none = Optional.empty();
    return JobTableOutput.line(
        new RunRecord(
            "pay", 1, at, none, state, 2, 1, at, Optional.of(at), none, "a", 7, "declined"));
  }
}
