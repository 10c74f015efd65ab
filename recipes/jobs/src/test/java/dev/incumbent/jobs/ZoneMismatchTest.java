package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.jobs.internal.problems.JobWatch;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.ScheduleConflict;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ZoneMismatchTest extends JobPlanFixture {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final JobDefinition AT_FOUR = JobDefinition.of("job", "0 4 * * *", BERLIN);
  private static final JobDefinition AT_FIVE = JobDefinition.of("job", "0 5 * * *", BERLIN);

  private JobWatch watch = new JobWatch("job");
  private long revision;

  @BeforeEach
  void create() {
    plan = new JobPlan(AT_FOUR);
    row = plan.created(0, now);
    poll(0);
  }

  /** Polls after so many writes to the job's row. */
  private List<WorkProblem> poll(int writes) {
    revision += writes;
    JobRow stored =
        new JobRow(
            "job",
            revision,
            row.schedule(),
            row.cursor(),
            row.changes(),
            false,
            row.request(),
            row.lastRun(),
            row.earlierSuccess(),
            false,
            row.latest());
    watch.checkRollback(
        new Reading(now, Map.of("job", stored), Map.of()),
        plan.job().schedule(),
        Duration.between(START, now).toNanos());
    return watch.problems();
  }

  private List<WorkProblem> restart() {
    watch = new JobWatch("job");
    return poll(0);
  }

  /** A replica whose data has Berlin two hours ahead of UTC runs the job for 04:00. */
  private void runWithOtherData(Instant instant) {
    String stored = row.schedule();
    plan = new JobPlan(JobDefinition.of("job", "0 4 * * *", ZoneOffset.ofHours(2)));
    row = row.withSchedule(JobCodec.text(plan.job().schedule()), row.cursor(), row.changes());
    assertThat(runAt(instant)).containsExactly(instant);
    row = row.withSchedule(stored, row.cursor(), row.changes());
    plan = new JobPlan(AT_FOUR);
  }

  @Test
  void j1_reportsARunOfOtherDataWithTheVersionForAnHourAndStillRunsItsOwn() {
    runWithOtherData(hour(2));

    assertThat(poll(1)).singleElement().extracting(WorkProblem::kind).isEqualTo(Kind.ZONE_MISMATCH);
    assertThat(poll(0).getFirst().cause())
        .contains(
            "2027-01-01T03:00+01:00", ZoneRulesProvider.getVersions("Europe/Berlin").lastKey());
    assertThat(runAt(hour(3))).containsExactly(hour(3));
    assertThat(poll(1)).hasSize(1);
    now = hour(3).plusSeconds(1);
    assertThat(poll(0)).isEmpty();
  }

  @Test
  void aReplicaWithAnotherScheduleThatHasTheInstantReportsItToo() {
    runWithOtherData(hour(2));
    plan = new JobPlan(JobDefinition.of("job", "@hourly", BERLIN));

    assertThat(poll(1)).hasSize(1);
  }

  @Test
  void aReplicaThatStartsAfterTheRunReportsItForADay() {
    runWithOtherData(hour(2));

    assertThat(restart()).hasSize(1);
    now = hour(1);
    assertThat(restart()).as("after the clock went back").isEmpty();
    now = hour(27);
    assertThat(restart()).isEmpty();
  }

  @Test
  void reportsARunThatItSawStartSoonAfterADeployment() {
    deploy(AT_FIVE);
    deploy(AT_FOUR);
    poll(2);
    runWithOtherData(hour(2));

    assertThat(poll(1)).hasSize(1);
  }

  @Test
  void ignoresRequestedRunsAndCatchUps() {
    request();
    poll(1);
    assertThat(runAt(minute(40))).hasSize(1);
    assertThat(poll(1)).isEmpty();
    assertThat(runAt(hour(90))).containsExactly(hour(75));
    assertThat(poll(1)).isEmpty();
  }

  @Test
  void ignoresAnInstantThatAReplacedScheduleOwed() {
    now = hour(3);
    deploy(AT_FIVE);
    poll(1);

    assertThat(runAt(hour(3))).containsExactly(hour(3));
    assertThat(poll(1)).isEmpty();
    assertThat(restart()).isEmpty();
  }

  @Test
  void ignoresTheRunOfACanaryWhoseScheduleWasWrittenOver() {
    deploy(AT_FIVE);
    poll(1);
    assertThat(runAt(hour(4))).containsExactly(hour(4));
    row = new ScheduleConflict(AT_FOUR.schedule(), row, now).resolved();

    assertThat(poll(2)).isEmpty();
    assertThat(restart()).isEmpty();
  }

  @Test
  void ignoresARunThatWasAdjustedForDaylightSavingTime() {
    Instant change = Instant.parse("2027-03-28T01:00:00Z");
    plan = new JobPlan(JobDefinition.of("job", "30 2 * * *", BERLIN).adjustForDst());
    row = plan.created(0, change.minusSeconds(60));
    poll(1);

    assertThat(runAt(change)).containsExactly(change);
    assertThat(poll(1)).isEmpty();
  }
}
