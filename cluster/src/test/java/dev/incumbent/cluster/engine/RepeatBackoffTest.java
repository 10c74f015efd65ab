package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepeatBackoffTest {
  private final RepeatBackoff backoff = new RepeatBackoff();

  @Test
  void doublesUpToFiveMinutesAndStartsAgainAfterAQuietPeriod() {
    assertThat(allowedSeconds(0, 1_200))
        .containsExactly(0, 4, 12, 28, 60, 124, 252, 508, 808, 1_108);
    assertThat(allowedSeconds(1_800, 1_820)).containsExactly(1_800, 1_804, 1_812);
  }

  private IntStream allowedSeconds(int from, int to) {
    return IntStream.range(from, to).filter(it -> backoff.tryAcquire(TimeUnit.SECONDS.toNanos(it)));
  }
}
