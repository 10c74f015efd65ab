package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.schedule.ScheduleChanges;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One job's row and plan, with the steps that its replicas take, in virtual time. */
abstract class JobPlanFixture {
  static final Instant START = Instant.parse("2027-01-01T00:30:00Z");
  static final Duration YEAR = Duration.ofDays(365);
  static final JobDefinition HOURLY = cron("0 0 * * * *");
  static final JobDefinition AT_FORTY = cron("0 40 * * * *");

  final List<RunRecord> missed = new ArrayList<>();
  Instant now = START;
  JobPlan plan = new JobPlan(HOURLY);
  JobRow row = plan.created(0, now);
  long token;

  static JobDefinition cron(String expression) {
    return JobDefinition.of("job", expression, ZoneOffset.UTC);
  }

  static Instant minute(int minute) {
    return hour(0).plus(Duration.ofMinutes(minute));
  }

  static Instant hour(int hour) {
    return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofHours(hour));
  }

  void deploy(JobDefinition job) {
    plan = new JobPlan(job);
    row = plan.deployed(row, now).orElse(row);
  }

  /** Does what a leader does, up to the start of an attempt. */
  Optional<RunRecord> start() {
    row = JobPlan.rewound(row, now).orElse(row);
    JobPlan.Leader leader = new JobPlan.Leader("a", ++token);
    for (var step = plan.step(row, now, leader);
        step.isPresent();
        step = plan.step(row, now, leader)) {
      row = step.get().row();
      String detail = JobCodec.detailColumn(row.cursor().skips(), row.changes().format());
      row =
          row.withSchedule(
              row.schedule(),
              JobCursor.parse(row.cursor().format(), JobCodec.skips(detail)),
              ScheduleChanges.parse(JobCodec.changes(detail)));
      step.get().runs().stream().filter(it -> it.state() == RunState.MISSED).forEach(missed::add);
      if (row.isRunning()) {
        return row.latest();
      }
    }
    return Optional.empty();
  }

  /** Runs everything that is due at a time, successfully. */
  List<Instant> runAt(Instant time) {
    now = time;
    List<Instant> instants = new ArrayList<>();
    for (Optional<RunRecord> run = start(); run.isPresent(); run = start()) {
      instants.add(run.get().scheduledFor());
      row = row.withLatest(Runs.succeeded(run.get(), now));
    }
    return instants;
  }

  RunRecord failAt(Instant time) {
    now = time;
    RunRecord failed = plan.ended(start().orElseThrow(), now, End.FAILED, Commits.NONE, "boom");
    row = row.withLatest(failed);
    return failed;
  }

  void setPaused(boolean paused) {
    row =
        new JobRow(
            row.job(),
            row.revision(),
            row.schedule(),
            row.cursor(),
            row.changes(),
            paused,
            row.request(),
            row.lastRun(),
            row.earlierSuccess(),
            row.earlierFailure(),
            row.latest());
  }

  void request() {
    row = JobPlan.requested(row, Optional.empty(), now).orElseThrow();
  }

  JobInfo infoAt(Instant time) {
    return JobPlan.info(row.parseSchedule(), row, time);
  }

  void skip(Instant instant) {
    row = row.withSchedule(row.schedule(), row.cursor().skip(instant), row.changes());
  }
}
