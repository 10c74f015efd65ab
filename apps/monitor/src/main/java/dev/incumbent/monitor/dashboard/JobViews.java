package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonObject;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobArguments;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
      history.addProperty("olderCommand", commands(job).jobs("", "history --limit 100").command());
    }
    return history;
  }

  /**
   * One page of the jobs' failed, unknown and missed runs, newest first, and the oldest searched
   * run of the job whose history reaches back least. Also asks for another read.
   */
  JsonObject failures(List<ElectionHealth> jobs, Map<String, String> query) {
    Optional<RunLists> read = table.flatMap(DashboardJobs::searchedRuns);
    RunLists lists = read.orElse(new RunLists(Map.of(), Optional.empty()));
    List<FailedRun> failures =
        jobs.stream()
            .flatMap(job -> of(lists, job).stream().map(it -> new FailedRun(job, it)))
            .filter(it -> JobArguments.isUnsuccessful(it.run()))
            .sorted(Comparator.comparing((FailedRun it) -> it.run().startedAt()).reversed())
            .toList();
    JsonObject view =
        DashboardViews.page(
            query, failures, it -> failure(it.job(), it.run(), of(lists, it.job())));
    jobs.stream()
        .flatMap(
            it -> of(lists, it).stream().min(Comparator.comparingLong(RunRecord::number)).stream())
        .filter(it -> it.number() > 1)
        .max(Comparator.comparing(RunRecord::startedAt))
        .ifPresent(it -> view.add("horizon", entry(it)));
    view.addProperty("searchedRuns", DashboardJobs.SEARCHED_RUNS);
    view.addProperty("reading", read.isEmpty() && table.isPresent());
    view.addProperty("problem", lists.problem().map(redactor).orElse(null));
    return view;
  }

  private record FailedRun(ElectionHealth job, RunRecord run) {}

  private JsonObject failure(ElectionHealth job, RunRecord run, List<RunRecord> runs) {
    JsonObject object = entry(run);
    object.addProperty("election", job.name());
    object.add("remedy", DashboardViews.remedy(commands(job).remedy(run, runs)));
    return object;
  }

  private ElectionConcerns commands(ElectionHealth job) {
    return new ElectionConcerns(job, table.map(DashboardJobs::source), Instant.now());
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
