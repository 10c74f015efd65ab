package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.schedule.SecondaryDelay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** J-6, in virtual time. The fixture's leader is "a". */
class SecondaryDelayTest extends JobPlanFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 0 29 2 * | 600 | 2000",
        "* * * * * * | 600 | 500",
        "0,10,20,30,40,45,50,52,55,59 0-5 4 * * * | 600 | 500",
        "*/3 * * * * * | 600 | 1500",
        "@daily | 1 | 500"
      })
  void isAtMostHalfOfTheShortestIntervalAndOfTheLimit(String cron, int skipAfter, long millis) {
    JobDefinition job = cron(cron).skipAfter(Duration.ofSeconds(skipAfter));

    assertThat(SecondaryDelay.of(job).delay()).hasMillis(millis);
  }

  @Test
  void j6_delaysScheduledAndRequestedRuns() {
    plan = secondary(HOURLY, "a");

    assertThat(runAt(hour(1).plusMillis(1_999))).isEmpty();
    assertThat(runAt(hour(1).plusSeconds(2))).containsExactly(hour(1));
    now = minute(70);
    request();
    assertThat(runAt(minute(70).plusMillis(1_999))).isEmpty();
    assertThat(runAt(minute(70).plusSeconds(2))).containsExactly(minute(70));
  }

  @Test
  void aRequestDoesNotOvertakeAnInstantThatIsDelayed() {
    plan = secondary(HOURLY.skipAfter(Duration.ofSeconds(10)), "a");
    Instant requested = hour(1).plusSeconds(1);
    now = requested;
    request();

    assertThat(runAt(hour(1).plusSeconds(2))).containsExactly(hour(1));
    assertThat(runAt(hour(1).plusSeconds(17))).containsExactly(requested);
    assertThat(missed).isEmpty();
  }

  @Test
  void delaysOnlyTheRetriesOfOtherReplicas() {
    Instant retry = failAt(hour(1)).retryAt().orElseThrow();

    assertThat(secondary(HOURLY, "b").dueAt(row, now)).contains(retry.plusSeconds(2));
    assertThat(secondary(HOURLY, "a").dueAt(row, now)).contains(retry);
  }

  @Test
  void leavesRetriesToASecondaryFromTheSecondFailure() {
    plan = primary(HOURLY, "a");
    Instant first = failAt(hour(1)).retryAt().orElseThrow();
    assertThat(plan.dueAt(row, now)).contains(first);

    Instant second = failAt(first).retryAt().orElseThrow();

    assertThat(primary(HOURLY, "b").dueAt(row, now)).contains(second);
    assertThat(secondary(HOURLY, "b").dueAt(row, now)).contains(second.plusSeconds(2));
    assertThat(secondary(HOURLY, "a").dueAt(row, now)).contains(second.plusSeconds(3));
    assertThat(runAt(second.plusMillis(2_999))).isEmpty();
    assertThat(runAt(second.plusSeconds(3))).containsExactly(hour(1));
  }

  @Test
  void startsARequestedRetryAndATakeoverImmediatelyAfterTwoFailures() {
    plan = primary(HOURLY, "a");
    failAt(failAt(hour(1)).retryAt().orElseThrow());

    request();
    RunRecord requested = start().orElseThrow();
    row =
        row.withLatest(
            plan.ended(requested, now, End.CUT_SHORT, Commits.NONE, "The lease was lost."));

    assertThat(plan.dueAt(row, now)).contains(now);
  }

  /** Without the wait, five attempts take 15 to 19 s. */
  @ParameterizedTest
  @CsvSource({"10, 1, 600, 0", "10, 2, 600, 3", "20, 1, 600, 3", "20, 1, 2, 0", "30, 1, 2, 3"})
  void keepsARetryIfWaitingCouldMissAnInstant(
      int interval, int catchUp, int skipAfter, int waitSeconds) {
    JobDefinition job = cron("*/" + interval + " * * * * *").backoff(Duration.ofSeconds(1));
    plan = primary(job.catchUp(catchUp).skipAfter(Duration.ofSeconds(skipAfter)), "a");
    row = plan.created(0, now);

    Instant first = failAt(START.plusSeconds(interval)).retryAt().orElseThrow();
    Instant second = failAt(first).retryAt().orElseThrow();

    assertThat(plan.dueAt(row, now)).contains(second.plusSeconds(waitSeconds));
    while (row.openRun().isPresent()) {
      failAt(plan.dueAt(row, now).orElseThrow());
    }
    runAt(now);
    assertThat(missed).isEmpty();
  }

  @Test
  void standsByImmediatelyAndLeavesATakeoverToTheOthers() {
    now = hour(1);
    start();
    JobPlan other = secondary(HOURLY, "b");
    JobPlan.Leader leader = new JobPlan.Leader("b", 9);
    assertThat(other.dueAt(row, now)).contains(now);

    now = minute(65);
    row = other.step(row, now, leader).orElseThrow().row();

    assertThat(other.step(row, now.plusMillis(1_999), leader)).isEmpty();
    assertThat(other.step(row, now.plusSeconds(2), leader)).isPresent();
  }

  @Test
  void countsFromTheEndOfAnotherReplicasLongRun() {
    now = hour(1);
    RunRecord run = start().orElseThrow();
    now = minute(130);
    row = row.withLatest(Runs.succeeded(run, now));

    assertThat(secondary(HOURLY, "b").dueAt(row, now)).contains(now.plusSeconds(2));
  }

  @Test
  void runsARequestSubmittedWhileTheClockWasAhead() {
    plan = secondary(HOURLY, "a");
    now = START.plus(YEAR);
    request();

    assertThat(runAt(START)).hasSize(1);
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void j6_secondariesAloneRecordTheSameHistoryAsOtherReplicas() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      JobDefinition job =
          cron("*/" + random.nextInt(1, 6) + " * * * * *")
              .catchUp(random.nextInt(1, 3))
              .backoff(Duration.ofMillis(300));
      job = random.nextBoolean() ? job.skipAfter(Duration.ofSeconds(random.nextInt(1, 3))) : job;

      assertThat(history(secondary(job, "a"), seed))
          .as("seed %d", seed)
          .isEqualTo(history(primary(job, "a"), seed));
    }
  }

  /** Attempts take up to 6 s, a third of them fail, and each starts as early as it may. */
  private static List<String> history(JobPlan plan, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> history = new ArrayList<>();
    Instant time = START;
    JobRow state = plan.created(0, time);
    for (int token = 1; token <= 40; token++) {
      time = plan.dueAt(state, time).filter(time::isBefore).orElse(time);
      JobPlan.Step step = plan.step(state, time, new JobPlan.Leader("a", token)).orElseThrow();
      step.runs().forEach(it -> history.add(it.state() + " " + it.scheduledFor() + it.detail()));
      state = step.row();
      if (state.isRunning()) {
        RunRecord run = state.latest().orElseThrow();
        time = time.plusMillis(random.nextInt(6_000));
        boolean fails = random.nextInt(3) == 0;
        state =
            state.withLatest(
                fails
                    ? plan.ended(run, time, End.FAILED, Commits.NONE, "")
                    : Runs.succeeded(run, time));
      }
    }
    return history;
  }

  private static JobPlan secondary(JobDefinition job, String replica) {
    return new JobPlan(job, replica, Optional.of(SecondaryDelay.of(job)));
  }

  private static JobPlan primary(JobDefinition job, String replica) {
    return new JobPlan(job, replica, Optional.empty());
  }
}
