package dev.incumbent.lab.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SpreadTest {
  @Test
  void showsMedianMinimumAndMaximum() {
    assertThat(spread(5_200, 4_700, 7_000).text(3)).isEqualTo("5.2 s (4.7 to 7.0)");
  }

  @Test
  void showsTheMeanOfTwoAsTheirMedian() {
    assertThat(spread(40, 20).text(2)).isEqualTo("30 ms (20 to 40)");
  }

  @Test
  void showsOneDecimalBelowTenMilliseconds() {
    assertThat(spread(3, 5, 4).text(3)).isEqualTo("4.0 ms (3.0 to 5.0)");
  }

  @Test
  void showsTheCountIfRunsAreMissing() {
    assertThat(spread(2_000).text(5)).isEqualTo("2.0 s (2.0 to 2.0), n = 1");
  }

  @Test
  void showsADashWithoutMeasurements() {
    assertThat(spread().text(5)).isEqualTo("–");
  }

  private static Spread spread(long... millis) {
    Spread spread = new Spread();
    for (long one : millis) {
      spread.add(one * 1_000_000);
    }
    return spread;
  }
}
