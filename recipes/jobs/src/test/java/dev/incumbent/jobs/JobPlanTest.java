package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.Runs;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The decisions, in virtual time. */
class JobPlanTest extends JobPlanFixture {
  @Test
  void aRunToleratesADelayUnlessItWouldThenBeMissed() {
    assertThat(toleratesAMinute(HOURLY)).isTrue();
    assertThat(toleratesAMinute(HOURLY.skipAfter(Duration.ofSeconds(59)))).isFalse();
    assertThat(toleratesAMinute(cron("0 * * * * *"))).isTrue();
    assertThat(toleratesAMinute(cron("*/20 * * * * *").catchUp(2))).isFalse();
    assertThat(toleratesAMinute(cron("*/20 * * * * *").catchUp(3))).isTrue();
  }

  @Test
  void aJobThatALongLeaseCouldCostARunNeedsAShorterOne() {
    assertThat(needsLessThanTwentySeconds(HOURLY)).isFalse();
    assertThat(needsLessThanTwentySeconds(JobDefinition.onRequest("job"))).isFalse();
    assertThat(needsLessThanTwentySeconds(HOURLY.skipAfter(Duration.ofSeconds(19)))).isTrue();
    assertThat(needsLessThanTwentySeconds(cron("*/30 * * * * *"))).isFalse();
    assertThat(needsLessThanTwentySeconds(cron("*/20 * * * * *"))).isTrue();
    assertThat(needsLessThanTwentySeconds(cron("*/20 * * * * *").catchUp(2))).isFalse();
  }

  @Test
  void aReplicaIsElectedAheadOnlyIfTheInstantToleratesAMinute() {
    assertThat(plan.mayLeadAhead(row, hour(1))).isTrue();
    assertThat(new JobPlan(cron("0 * * * * *")).mayLeadAhead(row, hour(1))).isTrue();
    assertThat(new JobPlan(cron("*/30 * * * * *")).mayLeadAhead(row, hour(1))).isFalse();
  }

  @Test
  void aRunnerLingersOnlyAfterASuccessAndIfThatCannotCostTheNextInstant() {
    now = hour(1);
    RunRecord run = start().orElseThrow();
    assertThat(mayLinger(HOURLY, Runs.succeeded(run, now))).isTrue();
    assertThat(mayLinger(HOURLY, plan.ended(run, now, End.FAILED, Commits.NONE, "boom"))).isFalse();
    assertThat(mayLinger(HOURLY, Runs.succeeded(run, hour(2).minusSeconds(5)))).isFalse();
    assertThat(mayLinger(cron("0 * * * * *"), Runs.succeeded(run, now))).isTrue();
    assertThat(mayLinger(cron("0,15,45 * * * * *"), Runs.succeeded(run, now))).isFalse();
    JobDefinition urgent = HOURLY.skipAfter(Duration.ofSeconds(59));
    assertThat(mayLinger(urgent, Runs.succeeded(run, now))).isFalse();
  }

  private static boolean mayLinger(JobDefinition job, RunRecord run) {
    return new JobPlan(job).mayLinger(run, Duration.ofSeconds(1));
  }

  private static boolean needsLessThanTwentySeconds(JobDefinition job) {
    return new JobPlan(job).needsShorterLease(START, Duration.ofSeconds(20));
  }

  private static boolean toleratesAMinute(JobDefinition job) {
    return new JobPlan(job).toleratesDelay(hour(1), Duration.ofMinutes(1));
  }

  @Test
  void j4_runsInstantsDueBeforeASkipAfterATemporaryBackwardClockJump() {
    deploy(HOURLY.catchUp(100));
    skip(hour(3));

    runAt(hour(-240));

    assertThat(runAt(hour(4))).containsExactly(hour(1), hour(2), hour(4));
  }

  @Test
  void j4_aFullCursorKeepsTheInstantsBeforeASkip() {
    for (int week = 1; week < JobCursor.MAX_RANGES - 1; week++) {
      runAt(hour(week * 168));
    }
    int last = (JobCursor.MAX_RANGES - 2) * 168;
    deploy(HOURLY.catchUp(100));
    skip(hour(last + 2));

    runAt(hour(-240));

    assertThat(runAt(hour(last + 3))).containsExactly(hour(last + 1), hour(last + 3));
  }

  @Test
  void j4_aFullCursorKeepsTheInstantsBeforeASkipDespiteOneFromAJump() {
    deploy(HOURLY.catchUp(100));
    skip(hour(0).plus(YEAR));
    skip(hour(3));

    for (int week = 1; week <= JobCursor.MAX_RANGES; week++) {
      runAt(hour(-168 * week));
    }

    assertThat(runAt(hour(4))).containsExactly(hour(1), hour(2), hour(4));
  }

  @Test
  void j4_aSecondJumpDoesNotForgetAScheduleThatWasReplacedAfterTheFirst() {
    runAt(hour(0).plus(YEAR));
    missed.clear();
    now = hour(1).plusSeconds(60);
    deploy(cron("0 10 * * * *"));

    runAt(hour(1).plus(YEAR));

    assertThat(missed).extracting(RunRecord::scheduledFor).containsExactly(hour(1));
  }

  @Test
  void aNewJobOwesNothingFromBeforeItsDeployment() {
    deploy(HOURLY.catchUp(100));

    assertThat(runAt(hour(1).minusMillis(1))).isEmpty();
    assertThat(runAt(hour(1))).containsExactly(hour(1));
    assertThat(plan.dueAt(row, now)).contains(hour(2));
    assertThat(missed).isEmpty();
  }

  @Test
  void aJobStaysFailedUntilARunSucceeds() {
    deploy(HOURLY.maxAttempts(2));
    failAt(hour(1));
    assertThat(infoAt(now).failed()).as("with an attempt left").isFalse();

    // The retries outlast the next instants, so the next run follows without a gap.
    failAt(hour(3));
    start();
    assertThat(missed).hasSize(1);
    assertThat(infoAt(now).failed()).as("while the next run is running").isTrue();
    row =
        row.withLatest(
            plan.ended(row.latest().orElseThrow(), now, End.FAILED, Commits.NONE, "boom"));
    assertThat(infoAt(now).failed()).as("while the next run waits for its retry").isTrue();

    runAt(hour(3).plusSeconds(60));
    now = hour(5);
    start();
    assertThat(infoAt(now).failed()).as("after a success, despite a missed instant").isFalse();
  }

  @Test
  void runsOnlyTheNewestMissedInstantByDefault() {
    assertThat(runAt(hour(5).plusSeconds(600))).containsExactly(hour(5));
    assertThat(missed)
        .extracting(RunRecord::detail)
        .containsExactly("Missed every instant from " + hour(1) + " to " + hour(4) + ".");
  }

  @Test
  void catchesUpInOrderAndUpToItsBound() {
    deploy(HOURLY.catchUp(3));

    assertThat(runAt(hour(3))).containsExactly(hour(1), hour(2), hour(3));
    assertThat(runAt(hour(7))).containsExactly(hour(5), hour(6), hour(7));
    assertThat(missed).extracting(RunRecord::detail).containsExactly("Missed " + hour(4) + ".");
  }

  @Test
  void skipsAnInstantThatIsTooLate() {
    deploy(HOURLY.skipAfter(Duration.ofMinutes(1)));

    assertThat(runAt(hour(1).plusSeconds(59))).containsExactly(hour(1));
    assertThat(runAt(hour(2).plusSeconds(61))).isEmpty();
    assertThat(runAt(hour(5))).containsExactly(hour(5));
    assertThat(missed).extracting(RunRecord::scheduledFor).containsExactly(hour(2), hour(3));
  }

  @Test
  void aRunThatOutlastsTheNextInstantsIsFollowedByTheNewest() {
    now = hour(1);
    RunRecord run = start().orElseThrow();
    assertThat(infoAt(hour(3)).overdue()).isEqualTo(Duration.ofHours(2));
    row = row.withLatest(Runs.succeeded(run, hour(3)));

    assertThat(runAt(hour(3))).containsExactly(hour(3));
  }

  @Test
  void aClockThatJumpsAYearAheadUsesUpOnlyTheInstantsThatRan() {
    runAt(hour(1));
    for (int i = 0; i < 200; i++) {
      assertThat(runAt(hour(1 + i).plus(YEAR))).hasSize(1);
    }

    assertThat(runAt(hour(2))).containsExactly(hour(2));
    assertThat(runAt(hour(3))).containsExactly(hour(3));
    List<Instant> later = new ArrayList<>();
    for (int i = 0; i <= 201; i++) {
      later.addAll(runAt(hour(i).plus(YEAR).plusSeconds(5)));
    }

    assertThat(later).containsExactly(hour(0).plus(YEAR), hour(201).plus(YEAR));
  }

  @Test
  void aJobThatWasDeployedDuringAJumpStartsWhenTheClockReturns() {
    row = plan.created(0, START.plus(YEAR));

    assertThat(runAt(START)).isEmpty();
    assertThat(runAt(hour(1))).containsExactly(hour(1));
  }

  @Test
  void aRetryThatWasPlannedDuringAJumpDoesNotBlockTheJob() {
    failAt(hour(1).plus(YEAR));

    assertThat(runAt(hour(1))).containsExactly(hour(1).plus(YEAR), hour(1));
  }

  @Test
  void aTakeoverDuringAJumpDoesNotBlockTheJob() {
    now = hour(1);
    row =
        row.withLatest(
            plan.ended(
                start().orElseThrow(), now.plus(YEAR), End.CUT_SHORT, Commits.NONE, "crash"));

    assertThat(runAt(hour(2))).containsExactly(hour(1), hour(2));
  }

  @Test
  void aSmallStepBackDoesNotRunWhatWasMissed() {
    runAt(hour(5));

    assertThat(runAt(hour(5).minusSeconds(30))).isEmpty();
    assertThat(runAt(hour(5))).isEmpty();
  }

  @Test
  void j1_noInstantStartsTwiceWhateverTheClockAndTheDeploymentsDo() {
    List<JobDefinition> versions =
        List.of(HOURLY, cron("0 */20 * * * *").catchUp(3), HOURLY.skipAfter(Duration.ofMinutes(9)));
    for (int seed = 0; seed < 10; seed++) {
      Random random = new Random(seed);
      row = plan.created(0, START);
      now = START;
      List<Instant> started = new ArrayList<>();
      for (int i = 0; i < 150; i++) {
        switch (random.nextInt(10)) {
          case 0 -> now = now.plusSeconds(random.nextInt(400_000) - 200_000);
          case 1 -> deploy(versions.get(random.nextInt(versions.size())));
          default -> now = now.plusMillis(random.nextInt(3_000_000));
        }
        List<Instant> instants = runAt(now);
        assertThat(instants).allMatch(it -> !it.isAfter(now));
        started.addAll(instants);
        assertThat(row.cursor().closed()).hasSizeLessThanOrEqualTo(JobCursor.MAX_RANGES);
      }
      assertThat(started).as("seed %d", seed).hasSizeGreaterThan(10).doesNotHaveDuplicates();
    }
  }

  @Test
  void retriesWithDoublingBackoffAndThenContinuesWithTheNextInstant() {
    Instant at = hour(1);
    for (int seconds : List.of(10, 20, 40, 80)) {
      Instant retry = failAt(at).retryAt().orElseThrow();
      assertThat(retry).isBetween(at.plusSeconds(seconds), at.plusMillis(seconds * 1_250L));
      at = retry;
      assertThat(runAt(at.minusMillis(1))).isEmpty();
    }
    RunRecord last = failAt(at);

    assertThat(last.state()).isEqualTo(RunState.FAILED);
    assertThat(last.attempts()).isEqualTo(5);
    assertThat(runAt(hour(2))).containsExactly(hour(2));
  }

  @Test
  void theBackoffStopsGrowingAtAnHour() {
    deploy(HOURLY.maxAttempts(1_000));
    RunRecord run = failAt(hour(1));
    for (int i = 0; i < 100; i++) {
      run = failAt(run.retryAt().orElseThrow());
    }

    assertThat(run.retryAt().orElseThrow())
        .isBetween(now.plusSeconds(3_600), now.plusSeconds(4_500));
  }

  @Test
  void jobsThatFailTogetherRetryAtDifferentTimes() {
    List<Optional<Instant>> retries = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      plan = new JobPlan(JobDefinition.of(name, "@hourly", ZoneOffset.UTC));
      row = plan.created(0, START);
      token = 0;
      retries.add(failAt(hour(1)).retryAt());
    }

    assertThat(retries).doesNotHaveDuplicates();
  }

  @Test
  void j3_aCrashRepeatsTheRunWithoutUsingAnAttemptButNotForever() {
    deploy(HOURLY.maxAttempts(1));
    now = hour(1);
    for (int attempt = 1; attempt <= RepeatRule.MAX_INTERRUPTIONS; attempt++) {
      Optional<RunRecord> run = start();
      assertThat(run.isPresent()).as("starts immediately").isEqualTo(attempt <= 4);
      if (run.isEmpty()) {
        now = plan.dueAt(row, now).orElseThrow();
        run = start();
      }
      assertThat(run.orElseThrow().attempts()).isEqualTo(attempt);
      assertThat(run.orElseThrow().scheduledFor()).isEqualTo(hour(1));
    }

    assertThat(start()).isEmpty();
    assertThat(row.latest().map(RunRecord::state)).contains(RunState.FAILED);
  }

  @Test
  void j3_aJobThatSkipsUnknownOutcomesStartsEachInstantOnce() {
    deploy(HOURLY.onUnknownOutcome(UnknownOutcome.SKIP));
    now = hour(1);
    assertThat(start()).isPresent();

    assertThat(start()).isEmpty();
    assertThat(row.latest().map(RunRecord::state)).contains(RunState.UNKNOWN);
    assertThat(failAt(hour(2)).state()).isEqualTo(RunState.FAILED);
  }

  @Test
  void aChangedScheduleOwesNothingFromBeforeItsDeployment() {
    deploy(cron("0 0 2 * * *"));
    runAt(hour(2));
    now = hour(12);
    deploy(cron("0 0 3 * * *"));

    assertThat(runAt(hour(12))).isEmpty();
    // Every replica restarts across the first instant of the new schedule.
    now = hour(28);
    deploy(cron("0 0 3 * * *"));
    assertThat(runAt(hour(28))).containsExactly(hour(27));
  }

  @Test
  void aChangedScheduleDoesNotForgiveAJobThatIsBehind() {
    now = hour(1).plusSeconds(60);
    deploy(cron("0 */30 * * * *"));

    assertThat(runAt(now)).containsExactly(hour(1));
  }

  @Test
  void aJobThatIsBehindRunsItsOldInstantAndNoEarlierOneOfTheNewSchedule() {
    runAt(hour(1));
    now = hour(2).plusMillis(500);
    deploy(cron("0 50 * * * *").catchUp(9));

    assertThat(infoAt(now).overdue()).isEqualTo(Duration.ofMillis(500));
    assertThat(runAt(hour(3))).containsExactly(hour(2), hour(3).minusSeconds(600));
    assertThat(missed).isEmpty();
  }

  @Test
  void catchUpCountsTheInstantsOfAllSchedulesTogether() {
    now = hour(2).plusSeconds(60);
    deploy(cron("0 10 * * * *"));
    now = hour(3);
    deploy(cron("0 20 * * * *").catchUp(2));

    assertThat(runAt(hour(4))).containsExactly(hour(2).plusSeconds(600), hour(3).plusSeconds(1200));
    assertThat(missed)
        .extracting(RunRecord::detail)
        .containsExactly("Missed every instant from " + hour(1) + " to " + hour(2) + ".");
  }

  @Test
  void aJobWhoseScheduleIsRemovedStillRunsWhatWasDue() {
    now = hour(1).plusSeconds(60);
    deploy(JobDefinition.onRequest("job"));

    assertThat(runAt(hour(9))).containsExactly(hour(1));
  }

  @Test
  void aReplicaWithoutCronLeavesTheOldScheduleToTheOthers() {
    now = hour(1).plusSeconds(60);
    deploy(cron("@daily"));

    assertThat(new JobPlan(HOURLY.withoutSchedule()).dueAt(row, now)).isEmpty();
  }

  @Test
  void moreChangesThanTheColumnHoldsAreStillRecordedAsMissed() {
    for (int i = 1; i <= 100; i++) {
      now = hour(i).plusSeconds(1_800);
      deploy(cron(i % 2 == 0 ? "0 0 * * * *" : "0 1 * * * *"));
      assertThat(row.changes().format()).hasSizeLessThanOrEqualTo(JobCodec.MAX_DETAIL);
    }

    assertThat(runAt(hour(101))).containsExactly(hour(101));
    assertThat(missed)
        .extracting(RunRecord::detail)
        .containsExactly(
            "Missed every instant from " + hour(1) + " to " + hour(100).plusSeconds(60) + ".");
    assertThat(row.changes().changes()).hasSize(1);
  }

  @Test
  void aTemporaryBackwardClockJumpRunsNothingFromBeforeTheFirstDeployment() {
    deploy(HOURLY.catchUp(9));

    for (int hoursBack : List.of(240, 100, 500)) {
      assertThat(runAt(START.minus(Duration.ofHours(hoursBack)))).isEmpty();
      assertThat(runAt(START.plusSeconds(5))).isEmpty();
    }
    assertThat(runAt(hour(1))).containsExactly(hour(1));
    assertThat(missed).isEmpty();
  }

  @Test
  void aTemporaryBackwardClockJumpRunsNothingOfANewScheduleFromBeforeItsDeployment() {
    deploy(cron("0 0 2 * * *"));
    runAt(hour(2));
    now = hour(12);
    deploy(cron("0 0 3,9 * * *"));

    assertThat(runAt(hour(8))).isEmpty();
    assertThat(runAt(hour(13))).isEmpty();
  }

  @Test
  void j4_recordsAReplacedSchedulesInstantsThatABackwardClockJumpSkips() {
    runAt(hour(1));
    now = minute(190);
    deploy(AT_FORTY);

    assertThat(runAt(minute(90))).isEmpty();
    assertThat(runAt(minute(100))).containsExactly(minute(100));
    assertThat(runAt(minute(191))).isEmpty();

    assertThat(missed).singleElement().extracting(RunRecord::scheduledFor).isEqualTo(hour(2));
    assertThat(missed.getFirst().detail()).contains("from " + hour(2) + " to " + hour(3));
    assertThat(runAt(minute(220))).containsExactly(minute(220));
    assertThat(missed).hasSize(1);
  }

  @Test
  void aTemporaryBackwardClockJumpNeitherReopensNorDropsInstants() {
    runAt(hour(3));
    runAt(hour(3).plus(YEAR));
    deploy(HOURLY.catchUp(9));

    assertThat(runAt(START.minus(YEAR))).isEmpty();
    assertThat(runAt(hour(5))).containsExactly(hour(4), hour(5));
  }

  @Test
  void aScheduleThatWasDeployedDuringAJumpAppliesWhenTheClockReturns() {
    now = START.plus(YEAR);
    deploy(cron("0 10 * * * *"));

    assertThat(runAt(START)).isEmpty();
    assertThat(runAt(hour(1).plusSeconds(600))).containsExactly(now);
    assertThat(runAt(hour(1).plus(YEAR))).as("the old schedule is gone").isEmpty();
    assertThat(runAt(now.plusSeconds(600))).containsExactly(now);
    assertThat(runAt(hour(2))).isEmpty();
    assertThat(runAt(hour(2).plusSeconds(600))).as("after a second jump").containsExactly(now);
  }

  @Test
  void aRequestForAnInstantDoesNotStartTheRetryOfAPausedJob() {
    failAt(hour(1));
    setPaused(true);
    row = JobPlan.requested(row, Optional.of(hour(-5)), now).orElseThrow();

    assertThat(runAt(hour(1).plusSeconds(60))).isEmpty();
    assertThat(infoAt(now).overdue()).as("the request is reported").isPositive();
    setPaused(false);
    assertThat(runAt(now)).containsExactly(hour(1), hour(-5));
  }

  @Test
  void aRetryDoesNotConsumeARequestThatArrivedDuringTheAttempt() {
    now = hour(1);
    RunRecord run = start().orElseThrow();
    now = now.plusSeconds(1);
    request();
    row = row.withLatest(plan.ended(run, now, End.FAILED, Commits.NONE, "boom"));

    assertThat(runAt(now)).as("the backoff applies").isEmpty();
    assertThat(runAt(now.plusSeconds(60))).containsExactly(hour(1), hour(1).plusSeconds(1));
  }

  @Test
  void twoVersionsRunASharedInstantOnceAndTheSurvivorRestoresItsSchedule() {
    JobPlan old = plan;
    deploy(cron("0 */30 * * * *"));
    assertThat(runAt(hour(1))).containsExactly(hour(1));

    plan = old;

    assertThat(runAt(hour(1))).isEmpty();
    assertThat(runAt(hour(2))).containsExactly(hour(2));
    assertThat(row.parseSchedule()).isEqualTo(HOURLY.schedule());
  }

  @Test
  void aPauseHoldsInstantsAndRetriesButNotRequests() {
    failAt(hour(1));
    setPaused(true);
    assertThat(runAt(hour(3))).isEmpty();
    assertThat(infoAt(now).overdue()).isZero();

    request();
    assertThat(runAt(now)).as("the retry answers the request").containsExactly(hour(1));
    now = now.plusSeconds(7);
    request();
    assertThat(runAt(now)).containsExactly(now);

    setPaused(false);
    assertThat(runAt(now)).containsExactly(hour(3));
  }

  @Test
  void aRequestedRunIsNotRetriedAndDoesNotReplaceAnInstant() {
    now = hour(1);
    request();

    assertThat(failAt(now).state()).isEqualTo(RunState.FAILED);
    assertThat(runAt(now)).containsExactly(hour(1));
  }

  @Test
  void isOverdueFromTheOldestUnfinishedInstantAndRemembersTheLastSuccess() {
    assertThat(infoAt(START).overdue()).isZero();
    assertThat(infoAt(hour(3)).overdue()).isEqualTo(Duration.ofHours(2));
    assertThat(infoAt(hour(3)).nextRun()).contains(hour(4));

    runAt(hour(3));
    assertThat(infoAt(now).overdue()).isZero();
    failAt(hour(4));

    assertThat(infoAt(hour(4).plusSeconds(5)).overdue()).isEqualTo(Duration.ofSeconds(5));
    assertThat(infoAt(now).lastSuccess()).contains(hour(3));
  }
}
