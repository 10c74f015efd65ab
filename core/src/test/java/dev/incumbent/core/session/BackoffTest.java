package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackoffTest {
  private static Backoff drawing(long bits) {
    return new Backoff(() -> bits, 128);
  }

  @Test
  void l5_doublesItsBoundWithEachFailureUpToTheCap() {
    Backoff backoff = drawing(127);
    assertThat(backoff.nextNanos(1_000)).isEqualTo(127);
    for (int i = 0; i < 100; i++) {
      assertThat(backoff.nextNanos(200)).isBetween(0L, 199L);
    }
    Backoff wide = drawing(-1);
    long before = -1;
    for (int i = 0; i < 5; i++) {
      long next = wide.nextNanos(1 << 20);
      assertThat(next).isEqualTo((128L << i) - 1).isGreaterThan(before);
      before = next;
    }
  }

  @Test
  void resetsAfterASuccess() {
    Backoff backoff = drawing(-1);
    assertThat(backoff.hasFailed()).isFalse();
    backoff.nextNanos(1 << 20);
    backoff.nextNanos(1 << 20);
    assertThat(backoff.hasFailed()).isTrue();
    backoff.reset();
    assertThat(backoff.hasFailed()).isFalse();
    assertThat(backoff.nextNanos(1 << 20)).isEqualTo(127);
  }

  @Test
  void waitsAtLeastHalfTheBoundWhenAnImmediateRetryIsUnwanted() {
    assertThat(drawing(0).nextAtLeastHalfNanos(1_000)).isEqualTo(64);
    assertThat(drawing(-1).nextAtLeastHalfNanos(1_000)).isEqualTo(127);
    assertThat(drawing(0).nextAtLeastHalfNanos(0)).isZero();
  }
}
