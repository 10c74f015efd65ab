package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.schedule.ScheduleWriteBack;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a job takes from the table and stores there: its zone, and its adjustment for DST. */
class StoredScheduleTest extends JobPlanFixture {
  private static final ZoneId KATHMANDU = ZoneId.of("Asia/Kathmandu");

  @ParameterizedTest
  @CsvSource({
    "30 2 * * *, Europe/Berlin, true",
    "30 2 31 3 *, Europe/Berlin, true",
    "@daily, America/Santiago, true",
    "0 3 * * *, Europe/Berlin, false",
    "30 2 * * MON, Europe/Berlin, false",
    "*/30 2 * * *, Europe/Berlin, false",
    "30 2 * * *, UTC, false"
  })
  void j4_storesTheFlagOnlyWhereAClockChangeAltersAnInstant(
      String cron, ZoneId zone, boolean hasFlag) {
    JobDefinition job = JobDefinition.of("job", cron, zone);

    assertThat(new JobPlan(job).created(0, now).schedule().endsWith("DST")).isEqualTo(hasFlag);
  }

  @Test
  void keepsAStoredFlagThatAltersNothing() {
    JobDefinition job = JobDefinition.of("job", "0 4 * * *", ZoneId.of("Europe/Berlin"));
    deploy(job.adjustForDst());

    assertThat(new JobPlan(job).deployed(row, now)).isEmpty();
  }

  @Test
  void j4_aReplicaThatStartedInAnotherZoneNeitherRunsNorStoresIt() {
    JobDefinition job = JobDefinition.of("job", "0 4 * * *").catchUp(9);
    plan = new JobPlan(job);
    row = new JobPlan(JobDefinition.of("job", "0 4 * * *", KATHMANDU)).created(0, now);
    ScheduleWriteBack writeBack = new ScheduleWriteBack(job);
    List<Instant> started = new ArrayList<>();

    for (int hour = 1; hour <= 48; hour++) {
      now = hour(hour);
      assertThat(plan.deployed(row, now)).isEmpty();
      assertThat(writeBack.polled(row, now, Duration.ofHours(hour).toNanos())).isEmpty();
      for (RunRecord run : start().stream().toList()) {
        started.add(run.scheduledFor());
        row = row.withLatest(Runs.succeeded(run, now));
      }
    }

    assertThat(started).containsExactly(minute(22 * 60 + 15), minute(46 * 60 + 15));
    assertThat(row.schedule()).isEqualTo("0 4 * * * Asia/Kathmandu");
  }

  @Test
  void j4_aNewExpressionKeepsTheStoredZoneAndIsAdjustedForIt() {
    deploy(JobDefinition.of("job", "0 4 * * *", ZoneId.of("Australia/Lord_Howe")));

    deploy(JobDefinition.of("job", "15 2 * * *"));

    assertThat(row.schedule()).isEqualTo("15 2 * * * Australia/Lord_Howe adjusted for DST");
  }

  @Test
  void j4_aRunningReplicaKeepsTheZoneAfterAnotherHasStoredNoSchedule() {
    deploy(JobDefinition.of("job", "0 4 * * *", KATHMANDU));
    JobDefinition running = JobDefinition.of("job", "0 4 * * *");
    deploy(running);
    deploy(JobDefinition.onRequest("job"));

    deploy(running);

    assertThat(row.schedule()).isEqualTo("0 4 * * * Asia/Kathmandu");
  }
}
