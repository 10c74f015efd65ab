package dev.incumbent.lab.bench.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.bench.driver.AlternatingSlices.PairedRatio;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlternatingSlicesTest {
  @Test
  void reversesEverySecondRound() throws InterruptedException {
    List<Integer> order = new ArrayList<>();

    AlternatingSlices.measure(3, 3, system -> order.add(system) ? 1 : 0);

    assertThat(order).containsExactly(0, 1, 2, 2, 1, 0, 0, 1, 2);
  }

  @Test
  void cancelsNoiseThatAffectsAWholeRound() throws InterruptedException {
    assertThat(ratio(new double[] {200, 20, 900}, new double[] {100, 10, 450}).orElseThrow())
        .hasToString("2.00 (2.00 to 2.00)");
  }

  @Test
  void hasNoRatioForOneRoundOrAStall() throws InterruptedException {
    assertThat(ratio(new double[] {2}, new double[] {1})).isEmpty();
    assertThat(ratio(new double[] {2, 0, 2}, new double[] {1, 1, 1})).isEmpty();
    assertThat(ratio(new double[] {2, 2, 2}, new double[] {1, 0, 1})).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 6, 7, 40})
  void intervalContainsTheTrueRatioIn95PercentOfRuns(int rounds) throws InterruptedException {
    Random random = new Random(1);
    int contained = 0;
    for (int run = 0; run < 10_000; run++) {
      PairedRatio ratio =
          AlternatingSlices.measure(2, rounds, it -> (3 - it) * Math.exp(random.nextGaussian() / 5))
              .ratio(0, 1)
              .orElseThrow();
      contained += ratio.low() <= 1.5 && 1.5 <= ratio.high() ? 1 : 0;
    }

    assertThat(contained).isBetween(9_430, 9_570);
  }

  private static Optional<PairedRatio> ratio(double[]... values) throws InterruptedException {
    int[] next = new int[2];
    return AlternatingSlices.measure(2, values[0].length, it -> values[it][next[it]++]).ratio(0, 1);
  }
}
