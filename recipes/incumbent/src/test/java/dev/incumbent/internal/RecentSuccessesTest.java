package dev.incumbent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentSuccessesTest {
  private final RecentSuccesses successes = new RecentSuccesses();

  @Test
  void aCallIsSlowAfterAMinuteAndThreeTimesASuccess() {
    assertThat(isSlow(3_600)).isFalse();
    succeed(1, 30);
    assertThat(isSlow(90)).isFalse();
    assertThat(isSlow(91)).isTrue();
  }

  @Test
  void oneLongSuccessDoesNotHideTheNextHang() {
    succeed(3, 1);
    succeed(1, 135);

    assertThat(isSlow(60)).isFalse();
    assertThat(isSlow(61)).isTrue();
  }

  @Test
  void repeatedLongSuccessesCountUntilTheyAgeOut() {
    succeed(2, 135);
    succeed(98, 1);
    assertThat(isSlow(400)).isFalse();

    succeed(1, 1);
    assertThat(isSlow(61)).isTrue();
  }

  private void succeed(int times, long seconds) {
    for (int i = 0; i < times; i++) {
      successes.add(Duration.ofSeconds(seconds));
    }
  }

  private boolean isSlow(long seconds) {
    return successes.isSlow(Duration.ofSeconds(seconds));
  }
}
