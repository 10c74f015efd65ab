package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailureStreaksTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  @Test
  void onlyFailuresOfOneJobInARowCount() {
    FailureStreaks streaks = new FailureStreaks(2);
    assertThat(streaks.failed("a", 0)).isFalse();
    streaks.succeeded("a");
    assertThat(streaks.failed("a", 0)).isFalse();
    assertThat(streaks.failed("b", 0)).isFalse();
    streaks.succeeded("b");
    assertThat(streaks.failed("a", 0)).isTrue();
    streaks.succeeded("a");
    assertThat(streaks.handOver("a", 0)).isFalse();
  }

  @Test
  void handOversOfAJobThatFailsEverywhereBackOffUpToAnHour() {
    FailureStreaks streaks = new FailureStreaks(1);
    List<Long> minutes = new ArrayList<>();
    for (long minute = 0; minute < 200; minute++) {
      if (streaks.failed("a", minute * MINUTE) && streaks.handOver("a", minute * MINUTE)) {
        minutes.add(minute);
      }
    }
    assertThat(minutes).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
  }

  @Test
  void aLimitOfZeroNeverHandsOver() {
    assertThat(new FailureStreaks(0).failed("a", 0)).isFalse();
  }
}
