package dev.incumbent.lab.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final AtomicInteger polls = new AtomicInteger();

  @Test
  void pollsUntilTheProbeSucceeds() throws InterruptedException {
    assertThat(Readiness.await(() -> true, () -> polls.incrementAndGet() == 3, LONG, Duration.ZERO))
        .isTrue();
    assertThat(polls).hasValue(3);
  }

  @Test
  void givesUpAsSoonAsTheServerHasExited() throws InterruptedException {
    assertThat(Readiness.await(() -> false, () -> polls.incrementAndGet() == 3, LONG)).isFalse();
    assertThat(polls).hasValue(1);
  }

  @Test
  void givesUpAfterTheTimeout() throws InterruptedException {
    assertThat(Readiness.await(() -> true, () -> false, Duration.ZERO, Duration.ZERO)).isFalse();
  }
}
