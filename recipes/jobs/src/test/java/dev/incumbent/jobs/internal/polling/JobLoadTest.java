package dev.incumbent.jobs.internal.polling;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobLoadTest {
  private final JobLoad load = new JobLoad();

  @Test
  void waitsGrowWithTheLatency() {
    poll(1, 1, 1);
    assertThat(load.pollGap()).hasMillis(20);
    assertThat(load.shortRun()).hasMillis(100);
    assertThat(load.patience()).hasSeconds(1);

    poll(50, 60, 70);

    assertThat(load.pollGap()).hasMillis(200);
    assertThat(load.shortRun()).hasSeconds(1);
    assertThat(load.patience()).hasMillis(2_800);
  }

  @Test
  void slowPollsPostponeStandbysOnlyWhileTheyLastAndByAtMostFiveSeconds() {
    poll(1, 60_000, 60_000);
    assertThat(load.shortRun()).hasMillis(100);
    poll(60_000);
    assertThat(load.shortRun()).hasSeconds(5);
    poll(1);
    assertThat(load.shortRun()).hasMillis(100);
  }

  private void poll(int... millis) {
    for (int each : millis) {
      load.polledIn(Duration.ofMillis(each).toNanos());
    }
  }
}
