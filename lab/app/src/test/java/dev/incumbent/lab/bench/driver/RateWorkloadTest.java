package dev.incumbent.lab.bench.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

final class RateWorkloadTest {
  private static int warmUpRuns(IntToDoubleFunction rateOfRun) {
    List<Double> rates = new ArrayList<>();
    while (!RateWorkload.isWarm(rates)) {
      rates.add(rateOfRun.applyAsDouble(rates.size() + 1));
    }
    return rates.size();
  }

  @Test
  void warmsUpForTenRunsEvenIfTheRateIsFlat() {
    assertThat(warmUpRuns(run -> 1_000)).isEqualTo(10);
  }

  @Test
  void warmsUpUntilTheRateStopsRising() {
    assertThat(warmUpRuns(run -> 1_000 * Math.min(run, 15))).isBetween(16, 20);
  }

  @Test
  void stopsAfterThirtyRunsIfTheRateKeepsRising() {
    assertThat(warmUpRuns(run -> Math.pow(1.1, run))).isEqualTo(30);
  }
}
