package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonObject;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.monitor.dashboard.DashboardJobs.RunLists;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.format.JobTableOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionJobs;
import dev.incumbent.monitor.health.TimedRead;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.output.Output;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The data of the jobs, as JSON for the dashboard's scripts.
 *
 * @param table present if a job table is read
 */
record JobViews(Optional<DashboardJobs> table, UnaryOperator<String> redactor) {
  JsonObject status(JobOverview overview) {
    JsonObject status = new JsonObject();
    status.addProperty("state", Output.word(overview.visibility()));
    status.addProperty("problem", overview.problem().map(redactor).orElse(null));
    status.addProperty("ageMillis", overview.read().map(TimedRead::ageMillis).orElse(null));
    Optional<JobSource> source = table.map(DashboardJobs::source).filter(it -> !it.isDefault());
    status.addProperty("database", source.map(JobSource::label).map(redactor).orElse(null));
    return status;
  }

  /** Adds the recent runs, newest first; null while they are being read. */
  void addRuns(JsonObject row, ElectionHealth job) {
    Optional<List<Outcome>> runs =
        job.row().isEmpty()
            ? Optional.of(ElectionJobs.runs(job))
            : table
                .flatMap(DashboardJobs::runs)
                .map(it -> of(it, job).stream().map(Outcome::of).toList());
    row.add("runs", runs.map(it -> DashboardViews.array(it.stream().map(this::run))).orElse(null));
  }

  private JsonObject run(Outcome run) {
    JsonObject object = HealthOutput.json(run);
    object.addProperty("error", ElectionConcerns.shorten(redactor.apply(run.error())));
    return object;
  }

  /** The runs of a job in the table. Also asks for another read. */
  JsonObject history(ElectionHealth job) {
    Optional<RunLists> read = table.flatMap(DashboardJobs::runs);
    Optional<List<RunRecord>> runs = read.map(it -> of(it, job));
    JsonObject history = new JsonObject();
    history.addProperty("runRequested", job.row().orElseThrow().runRequested());
    history.addProperty("problem", read.flatMap(RunLists::problem).map(redactor).orElse(null));
    history.add(
        "runs", runs.map(it -> DashboardViews.array(it.stream().map(this::entry))).orElse(null));
    if (runs.filter(it -> it.size() == DashboardJobs.MAX_RUNS).isPresent()) {
      ElectionConcerns commands =
          new ElectionConcerns(job, table.map(DashboardJobs::source), Instant.now());
      history.addProperty("olderCommand", commands.jobs("", "history --limit 100").command());
    }
    return history;
  }

  private JsonObject entry(RunRecord run) {
    JsonObject object = JobTableOutput.json(run);
    object.addProperty("state", Outcome.of(run).result());
    object.addProperty("detail", ElectionConcerns.rootCauseFirst(redactor.apply(run.detail())));
    return object;
  }

  private static List<RunRecord> of(RunLists lists, ElectionHealth job) {
    return lists.byJob().getOrDefault(job.row().orElseThrow().name(), List.of());
  }
}
