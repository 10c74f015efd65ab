package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FailureStreakTest {
  private final FailureStreak streak = new FailureStreak("calling a peer");
  private final long start = System.nanoTime();

  private boolean warnsAt(int second) {
    return streak.shouldWarn(start + second * 1_000_000_000L);
  }

  @Test
  void warnsAfterTenSecondsAndThenOnceAMinute() {
    assertThat(IntStream.range(0, 180).filter(this::warnsAt)).containsExactly(10, 70, 130);
  }

  @Test
  void aSuccessRestartsTheStreakButNotTheRateLimit() {
    assertThat(IntStream.range(0, 9).filter(this::warnsAt)).isEmpty();
    streak.succeeded();
    assertThat(IntStream.range(9, 30).filter(this::warnsAt)).containsExactly(19);
    streak.succeeded();
    assertThat(IntStream.range(30, 90).filter(this::warnsAt)).containsExactly(79);
  }

  @Test
  void rareFailuresAreNoStreak() {
    assertThat(IntStream.of(0, 600, 1_200).filter(this::warnsAt)).isEmpty();
  }
}
