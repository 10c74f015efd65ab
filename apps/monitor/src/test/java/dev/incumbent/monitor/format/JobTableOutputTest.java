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

  @Test
  void masksAPasswordThatAnEarlierVersionStored() {
    RunRecord run = run(RunState.FAILED, "password=Sesame");

    assertThat(JobTableOutput.line(run)).endsWith("password=***");
    assertThat(JobTableOutput.json(run).get("detail").getAsString()).isEqualTo("password=***");
  }

  private static String line(RunState state) {
    return JobTableOutput.line(run(state, "declined"));
  }

  private static RunRecord run(RunState state, String detail) {
    Instant at = Instant.EPOCH;
    Optional<Instant> none = Optional.empty();
    return new RunRecord(
        "pay", 1, at, none, state, 2, 1, at, Optional.of(at), none, "a", 7, detail);
  }
}
