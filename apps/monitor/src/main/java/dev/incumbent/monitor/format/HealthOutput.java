package dev.incumbent.monitor.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.election.Read;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How the commands print an election's kind and problems, and the status of any kind of job. */
public final class HealthOutput {
  private HealthOutput() {}

  /** One line of {@code list}. */
  public static String line(ElectionHealth it) {
    String runs = it.job().map(job -> "; " + brief(job)).orElse(JobOutput.brief(it));
    return ElectionText.line(it.listed())
        + "; "
        + condition(it)
        + runs
        + LockEntry.of(List.of(it), Instant.now())
            // A key reports the timeouts of its whole group.
            .map(it.lockGroup().isPresent() ? LockOutput::hold : LockOutput::figures)
            .orElse("");
  }

  /** The output of {@code show}. */
  public static String full(ElectionHealth it) {
    return ElectionText.full(
        it.listed(),
        "condition  "
            + condition(it)
            + "\n"
            + it.lastError().map(error -> "last error " + printable(error) + "\n").orElse("")
            + it.job().map(HealthOutput::full).orElse("")
            + JobOutput.full(it));
  }

  /** For example {@code service: FLAPPING, NO STANDBY}. */
  private static String condition(ElectionHealth it) {
    String healthy = it.hasUnknownRuns() ? "runs unknown" : "ok";
    return Output.word(it.kind()) + ": " + (it.problems().isEmpty() ? healthy : problems(it));
  }

  /** The problems in capitals; empty if there are none. */
  public static String problems(ElectionHealth it) {
    return problems(it.problems());
  }

  static String problems(List<ElectionHealth.Problem> problems) {
    return problems.stream()
        .map(problem -> problem.name().replace('_', ' '))
        .collect(Collectors.joining(", "));
  }

  /** A job's status, without its problems. */
  public static String brief(JobSummary job) {
    return job.schedule()
        + job.runningOn().map(it -> "; running on " + printable(it)).orElse("")
        + job.dueSince().map(it -> "; due since " + JobStatus.text(it)).orElse("")
        + unsuccessful(job).map(it -> "; last run " + line(it)).orElse("")
        + job.lastSuccess()
            .map(it -> "; last success " + JobStatus.text(it))
            .orElse("; no success yet")
        + job.nextRun().map(it -> "; next run " + JobStatus.text(it)).orElse("");
  }

  private static String full(JobSummary job) {
    return "schedule   "
        + job.schedule()
        + job.runningOn().map(it -> "\n  running on    " + printable(it)).orElse("")
        + job.dueSince().map(it -> "\n  due since     " + JobStatus.text(it)).orElse("")
        + job.nextRun().map(it -> "\n  next run      " + JobStatus.text(it)).orElse("")
        + job.lastResult().map(it -> "\n  last result   " + line(it)).orElse("")
        + "\n";
  }

  private static Optional<Outcome> unsuccessful(JobSummary job) {
    return job.lastResult()
        .filter(it -> !it.result().equals("succeeded") && job.runningOn().isEmpty());
  }

  private static String line(Outcome run) {
    return run.result().replace('-', ' ')
        + (run.host().isEmpty() ? "" : " on " + printable(run.host()))
        + " at "
        + JobStatus.text(run.start())
        + (run.error().isEmpty() ? "" : " (" + printable(Secrets.mask(run.error())) + ")");
  }

  /** An application's error message must not break the line or control the terminal. */
  public static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\s]+", " ");
  }

  /** One election of {@code list} and {@code show}. */
  public static JsonObject json(ElectionHealth it, Read<?> read) {
    JsonObject object = Json.election(it.listed(), it.records(), read);
    object.addProperty("kind", Output.word(it.kind()));
    addTo(object, it);
    LockEntry.of(List.of(it), Instant.now())
        .ifPresent(lock -> object.add("locks", LockOutput.usage(lock)));
    it.lastError().ifPresent(error -> object.addProperty("lastError", error));
    it.job()
        .ifPresent(job -> {
          object.addProperty("failed", job.failed());
          object.addProperty("overdue", job.overdue());
        });
    return object;
  }

  /** Adds the fields that {@code list}, {@code show} and {@code jobs list} share. */
  public static void addTo(JsonObject object, ElectionHealth it) {
    JsonArray problems = new JsonArray();
    it.problems().stream().map(Output::word).forEach(problems::add);
    object.add("problems", problems);
    object.add("jobStatus", it.job().map(HealthOutput::json).orElse(null));
  }

  public static JsonObject json(JobSummary job) {
    JsonObject object = new JsonObject();
    object.addProperty("schedule", job.schedule());
    object.addProperty("nextRunAtMillis", millis(job.nextRun()));
    object.addProperty("dueSinceMillis", millis(job.dueSince()));
    object.addProperty("runningOn", job.runningOn().orElse(null));
    object.add("lastResult", job.lastResult().map(HealthOutput::json).orElse(null));
    object.addProperty("lastSuccessAtMillis", millis(job.lastSuccess()));
    object.addProperty("failed", job.failed());
    object.addProperty("overdue", job.overdue());
    object.addProperty("paused", job.paused());
    return object;
  }

  public static JsonObject json(Outcome run) {
    JsonObject object = new JsonObject();
    object.addProperty("result", run.result());
    object.addProperty("host", run.host().isEmpty() ? null : run.host());
    object.addProperty("startedAtMillis", run.start().toEpochMilli());
    object.addProperty("durationMillis", run.duration().map(Duration::toMillis).orElse(null));
    object.addProperty("error", Secrets.mask(run.error()));
    return object;
  }

  private static @Nullable Long millis(Optional<Instant> time) {
    return time.map(Instant::toEpochMilli).orElse(null);
  }
}
