package dev.incumbent.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** A fault lasts from second 10 to 30, and work must have resumed by second 20. */
class ProgressRuleTest {
  private static final long SECOND = 1_000_000_000L;

  @Test
  void acceptsWorkThatContinuesOrResumesInTime() {
    assertThat(violations(_ -> true, s -> s < 10 || s >= 20)).isEmpty();
  }

  @Test
  void detectsWorkThatResumesOnlyAfterHealing() {
    assertThat(violations(s -> s < 10 || s > 30, _ -> true))
        .containsExactly(
            "no leader of counter worked for 10000 ms, more than 10000 ms into slow disk");
  }

  @Test
  void detectsAnUnfencedLeaderThatStopsAgain() {
    assertThat(violations(_ -> true, s -> s < 25)).singleElement().asString().contains("lease");
  }

  @Test
  void detectsIntermittentWork() {
    assertThat(violations(s -> s % 3 == 0, s -> s % 3 == 0)).hasSize(2);
  }

  /** The arguments select the seconds in which the fenced and the unfenced leader work. */
  private static List<String> violations(IntPredicate fenced, IntPredicate unfenced) {
    List<HistoryEvent> events = new ArrayList<>();
    events.add(
        new HistoryEvent.Sustained(
            "slow disk",
            List.of("counter", "lease"),
            false,
            10 * SECOND,
            20 * SECOND,
            30 * SECOND));
    for (int second = 0; second < 40; second++) {
      long at = second * SECOND;
      Outcome outcome = fenced.test(second) ? Outcome.OK : Outcome.UNKNOWN;
      events.add(
          new HistoryEvent.Write(
              "c1.1", "kv", "counter", 1, "v" + second, at, at, outcome, Optional.empty()));
      if (unfenced.test(second)) {
        events.add(new HistoryEvent.Valid("c1.1", "lease", 1, true, at, at));
      }
    }
    return Checker.judge(new History(events)).violations().stream()
        .filter(v -> v.rule().equals("L-2"))
        .map(Violation::what)
        .toList();
  }
}
