package dev.incumbent.lab.bench.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.bench.shards.RoutedLoad.Increment;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutedLoadTest {
  @Test
  void countsRepeatedAndUnstoredValuesAsLost() {
    Increment first = new Increment(0, "a", 1);
    Increment second = new Increment(0, "a", 2);

    assertThat(RoutedLoad.countLost(List.of(first, second, new Increment(1, "b", 2)), _ -> 2))
        .isZero();
    assertThat(RoutedLoad.countLost(List.of(first, second, new Increment(0, "b", 2)), _ -> 2))
        .isOne();
    assertThat(RoutedLoad.countLost(List.of(first, second), _ -> 1)).isOne();
  }
}
