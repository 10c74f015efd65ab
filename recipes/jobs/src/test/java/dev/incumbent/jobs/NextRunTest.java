package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NextRunTest extends JobPlanFixture {
  @ParameterizedTest
  @ValueSource(ints = {5, 90})
  void announcesTheTimeAtWhichARetryStarts(int backoffMinutes) {
    deploy(HOURLY.backoff(Duration.ofMinutes(backoffMinutes)));
    failAt(hour(1));

    Instant announced = nextRun().orElseThrow();

    assertThat(infoAt(now).nextRun()).as("the schedule").contains(hour(2));
    assertThat(runAt(announced.minusMillis(1))).isEmpty();
    assertThat(runAt(announced)).startsWith(hour(1));
    assertThat(nextRun()).isEqualTo(infoAt(now).nextRun());
  }

  @Test
  void announcesNoRetryWhileTheJobIsPaused() {
    failAt(hour(1));
    setPaused(true);

    assertThat(nextRun()).isEmpty();
  }

  @Test
  void announcesNoTimeInThePast() {
    now = failAt(hour(1)).retryAt().orElseThrow().plusSeconds(1);

    assertThat(nextRun()).contains(hour(2));
  }

  private Optional<Instant> nextRun() {
    return JobSummary.of(infoAt(now), now, Duration.ZERO).nextRun();
  }
}
