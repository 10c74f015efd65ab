package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.soak.Measure.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
final class GrowthTest {
  private static final Measure FUTURES = new Measure("agent", Kind.INSTANCES, "Future");
  private static final int CYCLES = 10;

  @Test
  void reportsOneObjectPerCycleAfterTheLastPoint() {
    assertThat(judge(List.of(), 0, 10, 20, 30, 40, 50, 60).leaks()).containsExactly(FUTURES);
  }

  @Test
  void acceptsThreePointsThatDoNotRise() {
    assertThat(judge(List.of(), 5, 5, 5).leaks()).as("constant").isEmpty();
    assertThat(judge(List.of(), 5, 500, 500).leaks()).as("an early step").isEmpty();
    assertThat(judge(List.of(), 5, 5, 500).leaks()).as("a late step").isEmpty();
    assertThat(judge(List.of(), 5, 500, 400).leaks()).as("up and down").isEmpty();
    assertThat(judge(List.of(), 5, 8, 12).leaks()).as("below the threshold").isEmpty();
  }

  @Test
  void waitsUntilACacheIsFull() {
    assertThat(judge(List.of(), 0, 100, 200, 250, 250).leaks()).isEmpty();
  }

  @Test
  void acceptsGrowthOnlyUpToItsBound() {
    List<Bound> bounds = List.of(Bound.atMost(20, "agent: instances of .*", "a cache"));

    assertThat(judge(bounds, 0, 10, 20).leaks()).isEmpty();
    assertThat(judge(bounds, 1, 11, 21, 31, 41, 51, 61).leaks()).containsExactly(FUTURES);
  }

  @Test
  void acceptsGrowthOnlyAtItsRate() {
    List<Bound> bounds = List.of(Bound.perCycle(2, "agent: .*", "a log"));

    assertThat(judge(bounds, 100, 120, 140).leaks()).isEmpty();
    assertThat(judge(bounds, 0, 21, 42, 63, 84, 105, 126).leaks()).containsExactly(FUTURES);
  }

  @Test
  void acceptsScheduledGrowthOnlyAtItsRate() {
    List<Bound> bounds = List.of(Bound.perSecond(1, "agent: .*", "a log"));

    assertThat(judge(bounds, 100, 160, 220).leaks()).isEmpty();
    assertThat(judge(bounds, 0, 61, 122, 183, 244, 305, 366).leaks()).containsExactly(FUTURES);
  }

  @Test
  void ignoresTheBoundOfAnotherMeasure() {
    List<Bound> bounds = List.of(Bound.atMost(1_000, "agent: threads", "a pool"));

    assertThat(judge(bounds, 0, 10, 20, 30, 40, 50, 60).leaks()).containsExactly(FUTURES);
  }

  @Test
  void printsTheSlopesAndTheVerdict() {
    assertThat(judge(List.of(), 0, 10, 20, 30, 40, 50, 60).table())
        .containsPattern("agent: instances of Future +\\+600 +\\+1\\.0  \\[0, 10, .*, 60]  GROWS");
  }

  /** Also checks that the verdict takes exactly these points, which are a minute apart. */
  private static Growth judge(List<Bound> bounds, long... values) {
    Growth growth = new Growth(bounds);
    for (int point = 0; point < values.length; point++) {
      assertThat(growth.needsPoint()).as("needs point %d", point).isTrue();
      growth.add(
          new Point(
              Duration.ofMinutes(point), (long) point * CYCLES, Map.of(FUTURES, values[point])));
    }
    assertThat(growth.needsPoint()).as("needs a further point").isFalse();
    return growth;
  }
}
