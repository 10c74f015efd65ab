package dev.incumbent.monitor.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.jobs.JobSummary.Outcome;
import dev.incumbent.jobs.RunQueries;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobArguments;
import dev.incumbent.monitor.dashboard.Concern.Remedy;
import dev.incumbent.monitor.dashboard.DemandCache.Answer;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The list of failed runs, from the job table and from the elections, as JSON for the dashboard's
 * scripts. One instance serves one request.
 */
final class FailureViews {
  private static final int MAX_NAMED_JOBS = 8;

  private record FailedRun(Instant at, Supplier<JsonObject> json) {}

  /** A job whose earlier runs are not all recorded. */
  private record Horizon(String name, Instant since) {}

  private final JobViews jobs;
  private final List<ElectionHealth> elections;
  private final Map<String, String> query;
  private final String text;
  private final Map<String, ElectionHealth> tableJobs = new HashMap<>();
  private final List<FailedRun> failures = new ArrayList<>();
  private final List<Horizon> horizons = new ArrayList<>();

  FailureViews(JobViews jobs, List<ElectionHealth> elections, Map<String, String> query) {
    this.jobs = jobs;
    this.elections = elections;
    this.query = query;
    this.text = DashboardViews.searchText(query);
    elections.forEach(it -> it.row().ifPresent(row -> tableJobs.put(row.name(), it)));
  }

  /**
   * One page, newest first, and the jobs whose history is incomplete. Also asks for another read.
   *
   * @param prefix of the elections that the dashboard shows
   */
  JsonObject page(String prefix) {
    elections.stream().filter(it -> it.row().isEmpty()).forEach(this::addRecorded);
    List<Optional<Answer<RunRecord>>> reads =
        tableJobs.isEmpty()
            ? List.of()
            : List.of(jobs.read(selection(prefix)), jobs.read(new DashboardJobs.Oldest()));
    Optional<Instant> limitedSince = Optional.empty();
    if (!reads.isEmpty()) {
      limitedSince = addStored(JobViews.runs(reads.getFirst()));
      for (RunRecord run : ofShownJobs(JobViews.runs(reads.getLast()))) {
        horizons.add(new Horizon(jobOf(run).name(), run.startedAt()));
      }
    }
    failures.sort(Comparator.comparing(FailedRun::at).reversed());
    JsonObject view = DashboardViews.page(query, failures, it -> it.json().get());
    jobs.addState(view, reads);
    view.addProperty("limit", DashboardJobs.MAX_FAILURES);
    view.addProperty("limitedSinceMillis", limitedSince.map(Instant::toEpochMilli).orElse(null));
    addHorizons(view);
    return view;
  }

  /** The table has a job's name without the prefix of its election. */
  private DashboardJobs.Failures selection(String prefix) {
    boolean isName = text.startsWith(ElectionKind.JOB_PREFIX);
    String start = isName && text.length() > prefix.length() ? text : prefix;
    return new DashboardJobs.Failures(
        start.substring(Math.min(start.length(), ElectionKind.JOB_PREFIX.length())),
        isName ? "" : DashboardViews.typedText(query));
  }

  private void addRecorded(ElectionHealth election) {
    ElectionJobs.completeSince(election)
        .ifPresent(it -> horizons.add(new Horizon(election.name(), it)));
    for (Outcome run : ElectionJobs.failures(election)) {
      if (matches(election, run)) {
        Instant end = run.start().plus(run.duration().orElse(Duration.ZERO));
        Remedy remedy = Remedy.of("See the election's history", "show", election.name(), "");
        failures.add(new FailedRun(end, () -> json(jobs.run(run), election, end, remedy)));
      }
    }
  }

  /** Returns since when the table's failures are listed, if it has more than the limit. */
  private Optional<Instant> addStored(List<RunRecord> read) {
    List<RunRecord> found = read.stream().filter(JobArguments::isUnsuccessful).toList();
    List<RunRecord> repeats = read.subList(found.size(), read.size());
    // The database has searched errors with their passwords, which a search must not reveal.
    List<RunRecord> shown =
        ofShownJobs(found).stream().filter(it -> matches(jobOf(it), it)).toList();
    for (RunRecord run : shown) {
      ElectionHealth job = jobOf(run);
      Instant end = run.finishedAt().orElse(run.startedAt());
      failures.add(
          new FailedRun(
              end, () -> json(jobs.entry(run), job, end, jobs.commands(job).remedy(run, repeats))));
    }
    return found.size() == DashboardJobs.MAX_FAILURES && !shown.isEmpty()
        ? Optional.of(found.getLast().startedAt())
        : Optional.empty();
  }

  private List<RunRecord> ofShownJobs(List<RunRecord> runs) {
    return runs.stream().filter(it -> tableJobs.containsKey(it.job())).toList();
  }

  private ElectionHealth jobOf(RunRecord run) {
    return Objects.requireNonNull(tableJobs.get(run.job()));
  }

  private boolean matches(ElectionHealth election, Outcome run) {
    return matches(election, run.host(), run.error(), RunQueries.resultWords(run));
  }

  private boolean matches(ElectionHealth election, RunRecord run) {
    return matches(election, run.runner(), run.detail(), RunQueries.resultWords(Outcome.of(run)));
  }

  private boolean matches(ElectionHealth election, String host, String error, String result) {
    return Stream.of(election.name(), host, jobs.redactor().apply(error), result)
        .anyMatch(it -> DashboardViews.contains(it, text));
  }

  private static JsonObject json(
      JsonObject run, ElectionHealth election, Instant end, Remedy remedy) {
    run.addProperty("election", election.name());
    run.addProperty("endedAtMillis", end.toEpochMilli());
    run.add("remedy", DashboardViews.remedy(remedy));
    return run;
  }

  /** A search for a name concerns only those jobs. An error could be in any job's lost runs. */
  private void addHorizons(JsonObject view) {
    boolean isName = elections.stream().anyMatch(it -> DashboardViews.contains(it.name(), text));
    Predicate<String> isConcerned = name -> !isName || DashboardViews.contains(name, text);
    List<Horizon> incomplete =
        horizons.stream()
            .filter(it -> isConcerned.test(it.name()))
            .sorted(Comparator.comparing(Horizon::since).reversed().thenComparing(Horizon::name))
            .toList();
    view.addProperty("isNameSearch", isName && !text.isEmpty());
    view.addProperty("incompleteJobs", incomplete.size());
    view.add(
        "incomplete",
        DashboardViews.array(incomplete.stream().limit(MAX_NAMED_JOBS).map(FailureViews::json)));
    addUnrecorded(view, isConcerned);
  }

  /** Names the jobs without a row in the table, because an election records no missed run. */
  private void addUnrecorded(JsonObject view, Predicate<String> isConcerned) {
    List<String> jobs =
        elections.stream()
            .filter(it -> it.row().isEmpty() && it.job().isPresent())
            .map(ElectionHealth::name)
            .filter(isConcerned)
            .toList();
    JsonArray names = new JsonArray();
    jobs.stream().limit(MAX_NAMED_JOBS).forEach(names::add);
    view.addProperty("unrecordedJobs", jobs.size());
    view.add("unrecorded", names);
  }

  private static JsonObject json(Horizon horizon) {
    JsonObject object = new JsonObject();
    object.addProperty("name", horizon.name());
    object.addProperty("sinceMillis", horizon.since().toEpochMilli());
    return object;
  }
}
