package dev.incumbent.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What counts as an overload, in virtual time. */
class OverloadTest {
  private static final long STALL = Duration.ofSeconds(2).toNanos();

  private long now = -500;
  private final Overload overload = new Overload(() -> now, STALL);

  private void poll(int count, long delayNanos) {
    IntStream.range(0, count).forEach(_ -> overload.polled(delayNanos));
  }

  private void sweepFor(long nanos) {
    for (long left = nanos; left > 0; left -= STALL) {
      now += Math.min(left, STALL);
      overload.swept();
    }
  }

  @Test
  void a10_manyLatePollsAreAnOverloadForAMinute() {
    poll(Overload.LATE_POLLS, Overload.LATE_NANOS);

    sweepFor(Overload.DURATION_NANOS - 1);
    assertThat(overload.isActive()).isTrue();
    sweepFor(1);
    assertThat(overload.isActive()).isFalse();
  }

  @Test
  void a10_promptPollsAndAFewLateOnesAreNone() {
    for (int i = 0; i < 5; i++) {
      poll(10_000, Overload.LATE_NANOS - 1);
      poll(Overload.LATE_POLLS - 1, Overload.DURATION_NANOS);
      assertThat(overload.isActive()).isFalse();
      sweepFor(Overload.WINDOW_NANOS + 1);
    }
  }

  @Test
  void a10_theAgentsOwnStallIsAnOverloadBeforeAndAfterItsTimerRuns() {
    now += STALL + 1;
    assertThat(overload.isActive()).isTrue();

    overload.swept();
    assertThat(overload.isActive()).isTrue();
  }
}
