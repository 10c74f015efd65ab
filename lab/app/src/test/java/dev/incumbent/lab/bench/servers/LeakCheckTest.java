package dev.incumbent.lab.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeakCheckTest {
  @ParameterizedTest
  @EnumSource(ServerFootprint.Of.class)
  void tellsWhatGrows(ServerFootprint.Of what) {
    assertThat(grown(what, 120, i -> 100 + i).judge())
        .singleElement()
        .asString()
        .startsWith("I14: the servers' " + what.word() + " grew: at most 159.0 ")
        .contains("219.0 in the second");
  }

  @Test
  void acceptsWhatComesAndGoes() {
    assertThat(grown(ServerFootprint.Of.LOG, 120, i -> i % 17).judge()).isEmpty();
  }

  @Test
  void acceptsWhatGrowsAtTheBegin() {
    assertThat(grown(ServerFootprint.Of.MEMORY, 120, i -> Math.min(i, 20)).judge()).isEmpty();
  }

  @Test
  void doesNotJudgeAShortTime() {
    assertThat(grown(ServerFootprint.Of.THREADS, LeakCheck.FEWEST - 1, i -> i).judge()).isEmpty();
  }

  private static LeakCheck grown(ServerFootprint.Of what, int times, IntToDoubleFunction amount) {
    LeakCheck leakCheck = new LeakCheck();
    for (int i = 0; i < times; i++) {
      leakCheck.add(new ServerFootprint(Map.of(what, amount.applyAsDouble(i))));
    }
    return leakCheck;
  }
}
