package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.incumbent.core.node.SilentSessionDetector.RenewalArrivals;
import org.junit.jupiter.api.Test;

/** Phi accrual over one session's renewals. */
class RenewalArrivalsTest {
  private static final long MILLI = 1_000_000;

  private final RenewalArrivals arrivals = new RenewalArrivals(0);
  private long now = 17 * MILLI;

  private void gap(long millis) {
    now += millis * MILLI;
    arrivals.arrived(now);
  }

  private void gaps(int count, long millis) {
    for (int i = 0; i < count; i++) {
      gap(millis);
    }
  }

  private long fuseMillis() {
    return arrivals.thresholdNanos() / MILLI;
  }

  @Test
  void suspectsNoSessionBeforeItHasEnoughSamples() {
    gaps(RenewalArrivals.ENOUGH, 100);
    assertThat(arrivals.isEnough()).isFalse();

    gap(100);

    assertThat(arrivals.isEnough()).isTrue();
  }

  @Test
  void aRegularClientIsSuspectedThreeRenewalsLate() {
    gaps(200, 100);

    assertThat(fuseMillis()).isEqualTo(292);
    assertThat(arrivals.meanNanos() / MILLI).isEqualTo(100);
  }

  @Test
  void thePhiOfTheFuseIsEight() {
    gaps(50, 100);
    gaps(50, 140);

    assertThat(arrivals.phi(arrivals.thresholdNanos())).isCloseTo(8, within(0.01));
    assertThat(arrivals.phi(arrivals.thresholdNanos() / 2)).isLessThan(1);
    assertThat(arrivals.phi(2 * arrivals.thresholdNanos())).isGreaterThan(20);
  }

  @Test
  void anIrregularClientGetsALongerFuse() {
    for (int i = 0; i < 100; i++) {
      gap(i % 2 == 0 ? 20 : 180);
    }

    assertThat(fuseMillis()).isBetween(600L, 640L);
  }

  @Test
  void aClientThatWasLateOnceMayBeThatLateAgain() {
    gaps(60, 100);
    gap(280);
    gaps(20, 100);

    assertThat(fuseMillis()).isGreaterThan(390);
  }

  @Test
  void forgetsHowLateAClientWas() {
    gaps(60, 100);
    gap(280);
    gaps(2 * RenewalArrivals.HALF, 100);

    assertThat(fuseMillis()).isEqualTo(292);
  }

  @Test
  void learnsFromAFalseAlarmButNotFromAPause() {
    gaps(60, 100);
    gap(5_000);
    gap(100);
    assertThat(fuseMillis()).isEqualTo(292);

    gap(400);

    assertThat(fuseMillis()).isGreaterThan(500);
  }

  @Test
  void aMinimumDoesNotMakeAPauseCountAsJitter() {
    RenewalArrivals patient = new RenewalArrivals(2_000 * MILLI);
    for (int i = 0; i < 60; i++) {
      now += 100 * MILLI;
      patient.arrived(now);
    }

    patient.arrived(now + 3_000 * MILLI);

    assertThat(patient.thresholdNanos()).isEqualTo(2_000 * MILLI);
  }

  @Test
  void followsAClientThatRenewsMoreOften() {
    gaps(100, 900);
    assertThat(fuseMillis()).isGreaterThan(1_000);

    gaps(2 * RenewalArrivals.HALF, 100);

    assertThat(fuseMillis()).isEqualTo(292);
  }

  @Test
  void countsOnFromAnyReadingOfTheClock() {
    now = Long.MAX_VALUE - 5_000 * MILLI;

    gaps(100, 100);

    assertThat(fuseMillis()).isEqualTo(292);
  }
}
