package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.soak.Measure.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
final class GrowthTest {
  private static final Measure FUTURES = new Measure("agent", Kind.INSTANCES, "Future");
  private static final int CYCLES = 10;

  @Test
  void reportsOneObjectPerCycleAfterTheLastPoint() {
    assertThat(judge(List.of(), rising(0, 10)).leaks()).containsExactly(FUTURES);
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
    assertThat(judge(List.of(), 0, 84, 94, 128, 130, 151, 156, 158).leaks()).as("slowly").isEmpty();
  }

  @Test
  void acceptsGrowthOnlyUpToItsBound() {
    List<Bound> bounds = List.of(Bound.atMost(20, "agent: instances of .*", "a cache"));

    assertThat(judge(bounds, 0, 10, 20).leaks()).isEmpty();
    assertThat(judge(bounds, rising(1, 10)).leaks()).containsExactly(FUTURES);
  }

  @Test
  void acceptsGrowthOnlyAtItsRate() {
    List<Bound> bounds = List.of(Bound.perCycle(2, "agent: .*", "a log"));

    assertThat(judge(bounds, 100, 120, 140).leaks()).isEmpty();
    assertThat(judge(bounds, rising(0, 21)).leaks()).containsExactly(FUTURES);
  }

  @Test
  void acceptsScheduledGrowthOnlyAtItsRate() {
    List<Bound> bounds = List.of(Bound.perSecond(1, "agent: .*", "a log"));

    assertThat(judge(bounds, 100, 160, 220).leaks()).isEmpty();
    assertThat(judge(bounds, rising(0, 61)).leaks()).containsExactly(FUTURES);
  }

  @Test
  void ignoresTheBoundOfAnotherMeasure() {
    List<Bound> bounds = List.of(Bound.atMost(1_000, "agent: threads", "a pool"));

    assertThat(judge(bounds, rising(0, 10)).leaks()).containsExactly(FUTURES);
  }

  @Test
  void printsTheSlopesAndTheVerdict() {
    assertThat(judge(List.of(), rising(0, 10)).table())
        .containsPattern("agent: instances of Future +\\+600 +\\+1\\.0  \\[0, 10, .*, 140]  GROWS");
  }

  private static long[] rising(long first, long step) {
    return LongStream.iterate(first, it -> it + step).limit(Growth.MAX_POINTS).toArray();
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
