package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTripsTest {
  private final RoundTrips trips = new RoundTrips();

  private void measure(long... durations) {
    for (long nanos : durations) {
      trips.sent(1_000);
      trips.answered(1_000 + nanos);
    }
  }

  @Test
  void ignoresTwoSlowAnswersAndFollowsTheThird() {
    measure(2, 150, 400);
    assertThat(trips.least()).hasValue(2);
    measure(160);
    assertThat(trips.least()).hasValue(150);
  }

  @Test
  void timesNeitherAnUnaskedAnswerNorThatOfAnOverlappingPing() {
    trips.answered(5);
    assertThat(trips.least()).isEmpty();

    trips.sent(10);
    trips.sent(100);
    trips.answered(110);
    trips.sent(199);
    trips.answered(200);

    assertThat(trips.least()).hasValue(100);
  }
}
