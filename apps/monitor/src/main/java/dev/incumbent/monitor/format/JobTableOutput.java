package dev.incumbent.monitor.format;

import static dev.incumbent.monitor.format.HealthOutput.printable;

import com.google.gson.JsonObject;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** How the {@code jobs} commands print jobs and runs: one line or one JSON object each. */
public final class JobTableOutput {
  private JobTableOutput() {}

  public static String line(ElectionHealth job) {
    return name(job)
        + "  "
        + HealthOutput.brief(job.job().orElseThrow())
        + (job.row().filter(JobInfo::runRequested).isPresent()
            ? "; a requested run is waiting"
            : "")
        + (job.problems().isEmpty() ? "" : "; " + HealthOutput.problems(job));
  }

  private static String name(ElectionHealth job) {
    return job.row().map(JobInfo::name).orElse(job.name());
  }

  public static String line(RunRecord run) {
    String head = run.number() + "  " + JobStatus.text(run.scheduledFor()) + "  " + state(run);
    String label = run.state() == RunState.SUCCEEDED ? "; earlier error: " : "; ";
    String detail = run.detail().isEmpty() ? "" : label + printable(Secrets.mask(run.detail()));
    if (run.attempts() == 0) {
      return head + detail;
    }
    return head
        + (run.isManual() ? "; requested" : "")
        + "; attempt "
        + run.attempts()
        + " started "
        + JobStatus.text(run.startedAt())
        + " with token "
        + run.token()
        + run.finishedAt()
            .map(it -> " and took " + JobSchedule.text(Duration.between(run.startedAt(), it)))
            .orElse("")
        + run.retryAt().map(it -> "; next attempt " + JobStatus.text(it)).orElse("")
        + detail;
  }

  private static String state(RunRecord run) {
    return run.state().label() + (run.attempts() == 0 ? "" : " on " + printable(run.runner()));
  }

  /** A job that was read at {@code now}. */
  public static JsonObject json(ElectionHealth job, Instant now) {
    JobSummary status = job.job().orElseThrow();
    Optional<JobInfo> row = job.row();
    Optional<CronSchedule> cron = row.flatMap(JobInfo::schedule);
    JsonObject object = new JsonObject();
    object.addProperty("job", name(job));
    object.addProperty("election", job.name());
    object.addProperty("source", row.isPresent() ? "table" : "election");
    Optional<JobSchedule.Cron> recorded = job.records().schedule().flatMap(JobSchedule::cron);
    object.addProperty(
        "cron",
        cron.map(CronSchedule::expression)
            .or(() -> recorded.map(JobSchedule.Cron::expression))
            .orElse(null));
    object.addProperty(
        "zone",
        cron.map(CronSchedule::zone)
            .or(() -> recorded.map(JobSchedule.Cron::zone))
            .map(ZoneId::getId)
            .orElse(null));
    object.addProperty("paused", status.paused());
    object.addProperty("runRequested", row.filter(JobInfo::runRequested).isPresent());
    object.addProperty("nextRunAtMillis", status.nextRun().map(Instant::toEpochMilli).orElse(null));
    object.addProperty(
        "overdueMillis",
        status.dueSince().map(it -> Duration.between(it, now).toMillis()).orElse(0L));
    object.addProperty(
        "lastSuccessAtMillis", status.lastSuccess().map(Instant::toEpochMilli).orElse(null));
    object.add("lastRun", row.flatMap(JobInfo::lastRun).map(JobTableOutput::json).orElse(null));
    HealthOutput.addTo(object, job);
    return object;
  }

  public static JsonObject json(RunRecord run) {
    JsonObject object = new JsonObject();
    object.addProperty("job", run.job());
    object.addProperty("number", run.number());
    object.addProperty("scheduledForMillis", run.scheduledFor().toEpochMilli());
    object.addProperty(
        "requestedAtMillis", run.requestedAt().map(Instant::toEpochMilli).orElse(null));
    object.addProperty("state", run.state().label());
    object.addProperty("cancelled", run.isCancelled());
    object.addProperty("attempts", run.attempts());
    object.addProperty("failures", run.failures());
    object.addProperty("startedAtMillis", run.startedAt().toEpochMilli());
    object.addProperty(
        "finishedAtMillis", run.finishedAt().map(Instant::toEpochMilli).orElse(null));
    object.addProperty("retryAtMillis", run.retryAt().map(Instant::toEpochMilli).orElse(null));
    object.addProperty("runner", run.runner());
    object.addProperty("token", run.token());
    object.addProperty("detail", Secrets.mask(run.detail()));
    return object;
  }
}
