package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.ScheduleConflict;
import dev.incumbent.jobs.internal.schedule.ScheduleWriteBack;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Replicas with different schedules share a job's row without losing an instant. */
class ScheduleWriteBackTest extends JobPlanFixture {
  private static final long DELAY_NANOS = Duration.ofSeconds(10).toNanos();

  @Test
  void j4_aWithdrawnCanaryCostsAPausedJobNeitherItsInstantsNorItsSkip() {
    skip(hour(2));
    setPaused(true);
    deploy(cron("0 0 12 * * *"));
    ScheduleWriteBack survivor = new ScheduleWriteBack(HOURLY);

    assertThat(survivor.polled(row, now, 0)).isEmpty();
    assertThat(survivor.polled(row, now, DELAY_NANOS - 1)).isEmpty();
    row = survivor.polled(row, now, DELAY_NANOS).orElseThrow();

    now = hour(3).plusSeconds(60);
    deploy(HOURLY.catchUp(1_000));
    setPaused(false);
    assertThat(runAt(now)).containsExactly(hour(1), hour(3));
  }

  /** Lets a replica poll for as long as it takes to store its schedule. */
  private void writeBack(JobDefinition job) {
    ScheduleWriteBack replica = new ScheduleWriteBack(job);
    row = replica.polled(row, now, 0).or(() -> replica.polled(row, now, DELAY_NANOS)).orElseThrow();
    assertThat(row.parseSchedule()).isEqualTo(job.schedule());
  }

  @Test
  void j4_aStartDuringARolloutKeepsAWaitingInstantAfterAnOldReplicaHasStoredItsSchedule() {
    deploy(AT_FORTY);
    now = minute(41);
    writeBack(HOURLY);

    deploy(AT_FORTY);

    assertThat(runAt(now)).containsExactly(minute(40));
  }

  @Test
  void j4_aReplicaStoresItsScheduleImmediatelyIfTheTableLacksItsDueInstant() {
    deploy(AT_FORTY);
    writeBack(HOURLY);
    now = minute(40);

    row = new ScheduleWriteBack(AT_FORTY).polled(row, now, 0).orElseThrow();
    deploy(AT_FORTY);

    assertThat(runAt(now)).containsExactly(minute(40));
  }

  @Test
  void j4_theTableConvergesWhileBothSchedulesHaveDueInstants() {
    setPaused(true);
    deploy(AT_FORTY);
    now = minute(161);

    writeBack(HOURLY);

    deploy(HOURLY.catchUp(9));
    setPaused(false);
    assertThat(runAt(hour(4)))
        .containsExactly(minute(40), hour(1), minute(100), hour(2), minute(160), hour(3), hour(4));
  }

  @Test
  void j4_anOldLeaderRecordsTheWaitingInstantOfTheNewSchedule() {
    deploy(AT_FORTY);
    plan = new JobPlan(HOURLY);

    assertThat(runAt(hour(1))).containsExactly(hour(1));
    assertThat(missed).extracting(RunRecord::scheduledFor).containsExactly(minute(40));
  }

  @Test
  void aWriteBackKeepsABoundedNumberOfTheOtherSchedulesInstants() {
    deploy(cron("* * * * * *"));
    now = hour(1).plusSeconds(600);

    writeBack(HOURLY);

    deploy(HOURLY.catchUp(2));
    assertThat(runAt(now))
        .containsExactly(START.plusSeconds(ScheduleConflict.MAX_INSTANTS), hour(1));
  }
}
