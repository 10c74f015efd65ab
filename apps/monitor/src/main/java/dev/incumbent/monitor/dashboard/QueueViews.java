package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonObject;
import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.monitor.dashboard.Concern.Kind;
import dev.incumbent.monitor.dashboard.Concern.Remedy;
import dev.incumbent.monitor.dashboard.DemandCache.Answer;
import dev.incumbent.monitor.format.QueueOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.QueueHealth;
import dev.incumbent.monitor.health.QueueHealth.QueueProblem;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.monitor.read.JobMonitor.Visibility;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.output.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data of the queued jobs, as JSON for the dashboard's scripts.
 *
 * @param table present if there are any
 */
record QueueViews(
    List<QueueHealth> queues, Optional<DashboardJobs> table, UnaryOperator<String> redactor) {
  JsonObject status(JobOverview overview, List<ElectionHealth> elections) {
    boolean isUnnamed =
        overview.visibility() != Visibility.READING && overview.queues().missesQueue(elections);
    String advice =
        "Replicas handle queued jobs, but no queue was found. Name its database with --url.";
    JsonObject status = new JsonObject();
    status.addProperty("names", queues.size());
    status.addProperty(
        "problem", overview.queues().problem().map(redactor).orElse(isUnnamed ? advice : null));
    return status;
  }

  /** Adds the names that match the search to a view. */
  JsonObject addTo(JsonObject view, Map<String, String> query) {
    String text = DashboardViews.searchText(query);
    Stream<QueueHealth> found =
        queues.stream().filter(it -> DashboardViews.contains(it.info().name(), text));
    view.add("queues", DashboardViews.array(found.map(this::row)));
    return view;
  }

  /** An empty object if there is no such name. */
  JsonObject page(String name) {
    JsonObject view = new JsonObject();
    for (QueueHealth it : queues) {
      if (it.info().name().equals(name)) {
        Optional<Answer<QueuedRun>> read = table.orElseThrow().failedRows(name);
        view.add("queue", row(it));
        view.addProperty("reading", read.isEmpty());
        view.addProperty("problem", read.flatMap(Answer::problem).map(redactor).orElse(null));
        Stream<QueuedRun> rows = read.stream().flatMap(answer -> answer.read().values().stream());
        view.add("rows", DashboardViews.array(rows.map(this::failedRow)));
      }
    }
    return view;
  }

  private JsonObject row(QueueHealth queue) {
    JsonObject row = QueueOutput.json(queue);
    row.add("concerns", DashboardViews.concerns(concerns(queue)));
    return row;
  }

  private JsonObject failedRow(QueuedRun run) {
    String key = "--key=" + QueueOutput.quote(run.key());
    JsonObject row = QueueOutput.json(run);
    row.addProperty("detail", ElectionConcerns.rootCauseFirst(redactor.apply(run.detail())));
    row.addProperty("retry", remedy("", "run", run.job(), key).command());
    row.addProperty("cancel", remedy("", "cancel", run.job(), key, "--failed").command());
    return row;
  }

  List<Concern> concerns(QueueHealth queue) {
    return queue.problems().stream().map(it -> explain(it, queue.info().name())).toList();
  }

  private Concern explain(QueueProblem problem, String name) {
    return switch (problem) {
      case OVERDUE ->
          new Concern(
              Kind.QUEUE_OVERDUE,
              name,
              "No replica is running its rows. Start one that handles this name. If one is running, its log gives the cause.",
              List.of());
      case BACKLOG ->
          new Concern(
              Kind.QUEUE_BACKLOG,
              name,
              "A row has been due for over five minutes. Unless the number of due rows is falling, look for slow attempts, or add replicas or threads.",
              List.of());
      case FAILED ->
          new Concern(
              Kind.QUEUE_FAILED,
              name,
              "Failed and unknown rows stay until you retry or cancel them. An unknown one may have had its effect.",
              List.of(
                  remedy("List them", "history", name),
                  remedy(
                      "Fix the cause. If a repeat is safe, retry all", "run", name, "--failed")));
      case PAUSED ->
          new Concern(
              Kind.QUEUE_PAUSED,
              name,
              "No row starts until the job is resumed.",
              List.of(remedy("Resume it", "resume", name)));
    };
  }

  private Remedy remedy(String advice, String verb, String name, String... quoted) {
    JobSource source = table.orElseThrow().source();
    String options =
        Stream.of(
                Stream.of(quoted),
                source.arguments().stream().map(ShellWords::quote),
                Stream.of("--url <jdbc-url>").filter(_ -> source.needsUrl()))
            .flatMap(it -> it)
            .collect(Collectors.joining(" "));
    return Remedy.of(advice, "jobs " + verb, name, options);
  }
}
