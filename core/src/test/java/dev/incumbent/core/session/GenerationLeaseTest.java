package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GenerationLeaseTest {
  private static final GenerationLease UNTIL_10 = GenerationLease.of(until(10));

  private static RenewedLease until(long nanos) {
    return new RenewedLease(new ClockReading(0, 0), nanos, OptionalLong.empty());
  }

  private static ClockReading at(long nanos) {
    return new ClockReading(nanos, 0);
  }

  @Test
  void s7_isComputedFromTheClockWhenAsked() {
    assertThat(UNTIL_10.remainingNanos(at(4))).isEqualTo(6);
    assertThat(UNTIL_10.remainingNanos(at(10))).isZero();
    assertThat(UNTIL_10.inJeopardyAt(at(4))).isFalse();
    assertThat(UNTIL_10.inJeopardyAt(at(5))).isTrue();
    assertThat(UNTIL_10.inJeopardyAt(at(10))).isFalse();
  }

  @Test
  void isRenewedUnlessAReaderHasSeenItExpire() {
    assertThat(UNTIL_10.askedAt(at(9)).renewedBy(until(20)).remainingNanos(at(10))).isEqualTo(10);
  }

  @Test
  void leaseRule4_staysLostWhateverIsAcknowledgedAfterIt() {
    GenerationLease lost = UNTIL_10.askedAt(at(10));

    assertThat(lost.isLost()).isTrue();
    assertThat(lost.renewedBy(until(20))).isEqualTo(GenerationLease.LOST);
    assertThat(lost.renewedBy(until(20)).remainingNanos(at(1))).isZero();
    assertThat(lost.askedAt(at(1)).isLost()).isTrue();
  }
}
