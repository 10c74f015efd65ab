package dev.incumbent.monitor.format;

import com.google.gson.JsonObject;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** How {@code list} and {@code show} print the runs that an election records. */
final class JobOutput {
  private JobOutput() {}

  /** The end of a line of {@code list}, for a service or a lock; empty without a recorded run. */
  static String brief(ElectionHealth it) {
    JobStatus runs = it.endedRuns();
    return runs.lastSuccess().map(run -> "; last success " + JobStatus.text(run.start())).orElse("")
        + runs.lastFailure()
            .map(run ->
                (runs.isFailed() ? "; FAILED" : "")
                    + "; last failure "
                    + JobStatus.text(it.timeOfFailure(run))
                    + " ("
                    + run.outcome()
                    + ")")
            .orElse("");
  }

  /** The lines of {@code show} for the last success and the last failure. */
  static String full(ElectionHealth it) {
    Optional<String> success =
        it.endedRuns()
            .lastSuccess()
            .map(run -> line(run.start(), run))
            .or(() -> it.job().map(job -> job.lastSuccess().map(JobStatus::text).orElse("none")));
    return success.map(run -> "  last success  " + run + "\n").orElse("")
        + it.records()
            .lastFailure()
            .map(run -> "  last failure  " + line(it.timeOfFailure(run), run) + "\n")
            .orElse("");
  }

  private static String line(Instant at, PeriodicRun run) {
    return JobStatus.text(at)
        + (run.host().isEmpty() ? "" : " on " + run.host())
        + ", "
        + run.outcome();
  }

  /** Adds the job's fields to the JSON of an election. */
  static void addTo(JsonObject object, JobStatus job, Instant now) {
    object.add("schedule", job.schedule().map(JobOutput::schedule).orElse(null));
    object.add("lastSuccess", job.lastSuccess().map(JobOutput::json).orElse(null));
    object.add("lastFailure", job.lastFailure().map(JobOutput::json).orElse(null));
    object.addProperty("failed", job.isFailed());
    object.addProperty("overdue", job.isOverdue(now));
    object.addProperty("dueAtMillis", job.dueAt().map(Instant::toEpochMilli).orElse(null));
    object.addProperty("overdueAtMillis", job.overdueAt().map(Instant::toEpochMilli).orElse(null));
  }

  private static JsonObject schedule(JobSchedule schedule) {
    JsonObject object = new JsonObject();
    object.addProperty("periodMillis", schedule.period().toMillis());
    object.addProperty("at", schedule.anchor().map(it -> it.time().toString()).orElse(null));
    Optional<ZoneId> zone =
        schedule
            .anchor()
            .map(JobSchedule.Anchor::zone)
            .or(() -> schedule.cron().map(JobSchedule.Cron::zone));
    object.addProperty("zone", zone.map(ZoneId::getId).orElse(null));
    object.addProperty("cron", schedule.cron().map(JobSchedule.Cron::expression).orElse(null));
    return object;
  }

  static JsonObject json(PeriodicRun run) {
    JsonObject object = new JsonObject();
    object.addProperty("host", run.host().isEmpty() ? null : run.host());
    object.addProperty("startedAtMillis", run.start().toEpochMilli());
    object.addProperty("durationMillis", run.duration().map(Duration::toMillis).orElse(null));
    object.addProperty("result", Output.word(run.result()));
    object.addProperty("exitCode", run.exitCode().stream().boxed().findFirst().orElse(null));
    return object;
  }
}
