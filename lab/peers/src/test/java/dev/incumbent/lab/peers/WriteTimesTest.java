package dev.incumbent.lab.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WriteTimesTest {
  private final WriteTimes times = new WriteTimes(List.of(10L, 20L, 50L, 55L, 200L));

  @Test
  void findsTheLongestGapBetweenTwoWrites() {
    assertThat(times.longestGapMillis(0, 60)).isEqualTo(30);
  }

  @Test
  void countsOnlyThePartOfAGapInsideTheInterval() {
    assertThat(times.longestGapMillis(0, 100)).isEqualTo(45);
    assertThat(times.longestGapMillis(100, 210)).isEqualTo(100);
    assertThat(times.longestGapMillis(60, 70)).isEqualTo(10);
  }
}
