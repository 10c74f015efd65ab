package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.internal.leader.HandOverPolicy.DueHandOver;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HandOverPolicyTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private static final Optional<FencingToken> LEADING = Optional.of(new FencingToken(7));

  private final HandOverPolicy policy = new HandOverPolicy(1);

  @Test
  void onlyFailuresOfOneJobInARowCount() {
    HandOverPolicy streaks = new HandOverPolicy(2);
    assertThat(streaks.failed("a", 0)).isFalse();
    streaks.succeeded("a");
    assertThat(streaks.failed("a", 0)).isFalse();
    assertThat(streaks.failed("b", 0)).isFalse();
    streaks.succeeded("b");
    assertThat(streaks.failed("a", 0)).isTrue();
    streaks.succeeded("a");
    assertThat(streaks.handOver("a", 0)).isFalse();
  }

  @Test
  void handOversOfAJobThatFailsEverywhereBackOffUpToAnHour() {
    HandOverPolicy streaks = new HandOverPolicy(1);
    List<Long> minutes = new ArrayList<>();
    for (long minute = 0; minute < 200; minute++) {
      if (streaks.failed("a", minute * MINUTE) && streaks.handOver("a", minute * MINUTE)) {
        minutes.add(minute);
      }
    }
    assertThat(minutes).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
  }

  @Test
  void aLimitOfZeroNeverHandsOver() {
    assertThat(new HandOverPolicy(0).failed("a", 0)).isFalse();
  }

  @Test
  void waitsForFiveMinutesFromTheFirstPostponement() {
    DueHandOver first = fail("a", MINUTE);
    assertThat(policy.mayWait("a", MINUTE)).isTrue();
    assertThat(policy.postpone(first)).isTrue();
    assertThat(policy.postpone(fail("a", 3 * MINUTE))).isFalse();

    assertThat(policy.mayWait("a", 6 * MINUTE - 1)).isTrue();
    assertThat(policy.mayWait("a", 6 * MINUTE)).isFalse();
    assertThat(policy.retainPostponed(LEADING)).containsExactly(first);
  }

  @Test
  void aSuccessCancelsOnlyThatJobsHandOver() {
    DueHandOver cancelled = fail("a", 0);
    DueHandOver other = fail("b", 0);
    policy.postpone(cancelled);
    policy.postpone(other);

    policy.succeeded("a");

    assertThat(policy.postpone(cancelled)).isFalse();
    assertThat(policy.retainPostponed(LEADING)).containsExactly(other);
  }

  @Test
  void aPostponementEndsWithItsLeadership() {
    assertThat(policy.postpone(fail("a", 0))).isTrue();
    assertThat(policy.retainPostponed(Optional.empty())).isEmpty();

    assertThat(policy.postpone(fail("a", 0))).isTrue();
    assertThat(policy.retainPostponed(Optional.of(new FencingToken(8)))).isEmpty();
    assertThat(policy.mayWait("a", 10 * MINUTE)).isTrue();
  }

  @Test
  void handsOverOnceAndBacksOffUntilASuccess() {
    DueHandOver due = fail("a", 0);
    policy.postpone(due);

    assertThat(policy.handOver("a", 0)).isTrue();

    assertThat(policy.handOver("a", 0)).isFalse();
    assertThat(policy.postpone(due)).isFalse();
    assertThat(policy.retainPostponed(LEADING)).isEmpty();
    assertThat(policy.backoff("a")).hasMinutes(1);
    policy.succeeded("a");
    assertThat(policy.backoff("a")).isZero();
  }

  private DueHandOver fail(String job, long nowNanos) {
    assertThat(policy.failed(job, nowNanos)).isTrue();
    LeaderOnlyMethod method =
        new LeaderOnlyMethod(
            job,
            "e",
            Schedule.ON,
            true,
            true,
            CatchUp.NEVER,
            Timing.NONE,
            Optional.empty(),
            List.of());
    return new DueHandOver(method, LEADING.orElseThrow(), nowNanos);
  }
}
