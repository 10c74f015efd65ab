package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonObject;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.monitor.dashboard.DemandCache.Answer;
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
import java.util.stream.Stream;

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

  /** Adds the recent runs, newest first, to the rows of a page of these jobs. */
  void addRuns(JsonObject view, List<ElectionHealth> jobs) {
    List<String> names = jobs.stream().flatMap(it -> it.row().stream()).map(JobInfo::name).toList();
    List<Optional<Answer<RunRecord>>> reads =
        names.isEmpty() ? List.of() : List.of(read(new DashboardJobs.Recent(names)));
    addState(view, reads);
    List<RunRecord> stored = reads.stream().flatMap(it -> runs(it).stream()).toList();
    for (int i = 0; i < jobs.size(); i++) {
      ElectionHealth job = jobs.get(i);
      Stream<Outcome> runs =
          job.row()
              .map(
                  row -> stored.stream().filter(it -> it.job().equals(row.name())).map(Outcome::of))
              .orElseGet(() -> ElectionJobs.runs(job).stream());
      JsonObject row = view.getAsJsonArray("rows").get(i).getAsJsonObject();
      row.add("runs", DashboardViews.array(runs.map(this::run)));
    }
  }

  /** Also asks for another read. Empty until there is a current one. */
  Optional<Answer<RunRecord>> read(DashboardJobs.Selection selection) {
    return table.flatMap(it -> it.runs(selection));
  }

  static List<RunRecord> runs(Optional<Answer<RunRecord>> read) {
    return read.map(it -> it.read().values()).orElse(List.of());
  }

  /** Adds whether the view's runs are still being read, why they cannot be, and their age. */
  void addState(JsonObject view, List<Optional<Answer<RunRecord>>> reads) {
    List<Answer<RunRecord>> answers = reads.stream().flatMap(Optional::stream).toList();
    Optional<String> problem = answers.stream().flatMap(it -> it.problem().stream()).findFirst();
    view.addProperty("reading", answers.size() < reads.size());
    view.addProperty("problem", problem.map(redactor).orElse(null));
    view.addProperty(
        "runsAgeMillis", answers.stream().mapToLong(it -> it.read().ageMillis()).max().orElse(0));
  }

  JsonObject run(Outcome run) {
    JsonObject object = HealthOutput.json(run);
    object.addProperty("error", ElectionConcerns.shorten(redactor.apply(run.error())));
    return object;
  }

  /** Adds the runs to the page of a job. */
  void addHistory(JsonObject view, ElectionHealth job) {
    JsonObject history = new JsonObject();
    view.add("job", history);
    if (job.row().isEmpty()) {
      history.add("runs", DashboardViews.array(ElectionJobs.runs(job).stream().map(this::run)));
      history.addProperty(
          "completeSinceMillis",
          ElectionJobs.completeSince(job).map(Instant::toEpochMilli).orElse(null));
      return;
    }
    String name = job.row().get().name();
    Optional<Answer<RunRecord>> read = read(new DashboardJobs.History(name));
    addState(view, List.of(read));
    history.addProperty("runRequested", job.row().get().runRequested());
    history.add("runs", DashboardViews.array(runs(read).stream().map(this::entry)));
    history.addProperty(
        "isLimited", runs(read).size() == DashboardJobs.MAX_RUNS + DashboardJobs.MAX_FAILURES);
    if (runs(read).size() >= DashboardJobs.MAX_RUNS) {
      history.addProperty(
          "olderCommand", commands(job).jobs("", "history", "--since", "1").command());
    }
  }

  ElectionConcerns commands(ElectionHealth job) {
    return new ElectionConcerns(job, table.map(DashboardJobs::source), Instant.now());
  }

  JsonObject entry(RunRecord run) {
    JsonObject object = JobTableOutput.json(run);
    object.addProperty("state", Outcome.of(run).result());
    object.addProperty("detail", ElectionConcerns.rootCauseFirst(redactor.apply(run.detail())));
    return object;
  }
}
