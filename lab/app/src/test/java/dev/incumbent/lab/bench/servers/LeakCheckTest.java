package dev.incumbent.lab.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeakCheckTest {
  @ParameterizedTest
  @EnumSource(ServerFootprint.Resource.class)
  void reportsAResourceThatGrows(ServerFootprint.Resource resource) {
    assertThat(sampled(resource, 120, i -> 100 + i).violations())
        .singleElement()
        .asString()
        .startsWith("I14: the servers' " + resource.label() + " grew: at most 159.0 ")
        .contains("219.0 in the second");
  }

  @Test
  void acceptsFluctuation() {
    assertThat(sampled(ServerFootprint.Resource.LOG, 120, i -> i % 17).violations()).isEmpty();
  }

  @Test
  void acceptsGrowthDuringWarmUp() {
    assertThat(sampled(ServerFootprint.Resource.MEMORY, 120, i -> Math.min(i, 20)).violations())
        .isEmpty();
  }

  @Test
  void ignoresTooFewSamples() {
    assertThat(
            sampled(ServerFootprint.Resource.THREADS, LeakCheck.MIN_SAMPLES - 1, i -> i)
                .violations())
        .isEmpty();
  }

  private static LeakCheck sampled(
      ServerFootprint.Resource resource, int samples, IntToDoubleFunction amount) {
    LeakCheck leakCheck = new LeakCheck();
    for (int i = 0; i < samples; i++) {
      leakCheck.add(new ServerFootprint(Map.of(resource, amount.applyAsDouble(i))));
    }
    return leakCheck;
  }
}
