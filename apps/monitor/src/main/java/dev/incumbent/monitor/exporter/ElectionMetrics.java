package dev.incumbent.monitor.exporter;

import dev.incumbent.election.internal.ElectionKind.ShardName;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.monitor.health.QueueHealth;
import dev.incumbent.monitor.health.QueueHealth.QueueReads;
import dev.incumbent.monitor.health.RecentError;
import dev.incumbent.monitor.health.TimedRead;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.Output;
import dev.incumbent.output.PrometheusText;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The exporter's metrics; {@code docs/reference/metrics.md} lists them.
 *
 * <p>A job in the table has no period and no time of its last failure. Once a later run has
 * started, its last success has no duration, and the time is that of its end.
 */
public final class ElectionMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;
  private static final int MAX_UNREADABLE = 100;

  private final PrometheusText text;
  private final String election;

  private ElectionMetrics(PrometheusText text, String election) {
    this.text = text;
    this.election = election;
  }

  /** The exporter's metrics and probes by path, which are answered from the last read. */
  public static SortedMap<String, Supplier<HttpPage>> pages(
      ElectionMonitor monitor, Optional<JobMonitor> jobs, String prefix) {
    Supplier<JobOverview> table = () -> jobs.map(JobMonitor::overview).orElse(JobOverview.NONE);
    SortedMap<String, Supplier<HttpPage>> routes = new TreeMap<>();
    routes.put("/metrics", () -> HttpPage.metrics(of(monitor.overview(), table.get(), prefix)));
    routes.put("/health", () -> HttpPage.verdict(true, "this process is running"));
    routes.put(
        "/ready",
        () -> {
          Optional<String> problem = monitor.overview().problem();
          return HttpPage.verdict(
              problem.isEmpty(), problem.orElse("the elections are up to date"));
        });
    return routes;
  }

  public static PrometheusText of(
      ElectionMonitor.Overview overview, JobOverview jobs, String prefix) {
    PrometheusText text = new PrometheusText();
    text.gauge(
        "incumbent_exporter_coordinator_up",
        "1 if the elections could be read. While it is 0, no election is reported.",
        overview.problem().isEmpty() ? 1 : 0);
    if (overview.report().isPresent()) {
      text.gauge(
          "incumbent_exporter_last_read_timestamp_seconds",
          "When the last successful read started.",
          overview.report().get().at().toEpochMilli() / MILLIS_PER_SECOND);
    }
    overview.unreadable().entrySet().stream()
        .limit(MAX_UNREADABLE)
        .forEach(it -> new ElectionMetrics(text, it.getKey()).addUnreadable(it.getValue()));
    HealthReport report =
        overview.report().filter(_ -> overview.problem().isEmpty()).orElse(HealthReport.EMPTY);
    Optional<TimedRead<JobInfo>> table =
        jobs.read().filter(_ -> jobs.problem().isEmpty() && overview.problem().isEmpty());
    List<ElectionHealth> elections = report.withTable(table, prefix);
    boolean isMissing =
        table.isEmpty() && elections.stream().anyMatch(ElectionHealth::hasUnknownRuns);
    text.gauge(
        "incumbent_exporter_job_table_up",
        "0 if the job table cannot be read, or if there are jobs whose table was not named.",
        jobs.problem().isPresent() || isMissing ? 0 : 1);
    for (List<ElectionHealth> entry : LockEntry.fold(elections, ElectionHealth::entryName)) {
      new ElectionMetrics(text, entry.getFirst().entryName()).add(entry, report.at());
    }
    QueueReads queues = jobs.queues();
    text.gauge(
        "incumbent_exporter_queue_table_up",
        "0 if the queue cannot be read, or if there are workers whose table was not named.",
        queues.problem().isPresent() || queues.missesQueue(elections) ? 0 : 1);
    if (queues.problem().isEmpty()) {
      queues.judge(elections, prefix).forEach(it -> addQueue(text, it));
    }
    return text;
  }

  /** The first five are those of {@code JobMetrics}. */
  private static void addQueue(PrometheusText text, QueueHealth queue) {
    QueueInfo it = queue.info();
    String[] name = {"name", it.name()};
    text.gauge("incumbent_queue_due", "Rows that are due, up to 10,000.", it.due(), name);
    text.gauge("incumbent_queue_running", "Rows that are running.", it.running(), name);
    text.gauge(
        "incumbent_queue_failed", "Failed and unknown rows, up to 10,000.", it.failed(), name);
    double age = it.oldestDue().toMillis() / MILLIS_PER_SECOND;
    text.gauge("incumbent_queue_oldest_due_seconds", "The oldest due row's wait.", age, name);
    text.gauge("incumbent_queue_paused", "1 while the job is paused.", it.paused() ? 1 : 0, name);
    String help = "1 for each current problem of the queued job; absent otherwise.";
    for (QueueHealth.QueueProblem problem : queue.problems()) {
      text.gauge(
          "incumbent_queue_problem", help, 1, "name", it.name(), "problem", Output.word(problem));
    }
  }

  private void addUnreadable(String cause) {
    gauge(
        "election_unreadable",
        "1 for an entry of the store that cannot be read.",
        1,
        "cause",
        cause);
  }

  /** Adds one election, or a lock group as if it were one. */
  private void add(List<ElectionHealth> entry, Instant at) {
    ElectionHealth first = entry.getFirst();
    Optional<LockEntry> lock = LockEntry.of(entry, at);
    String group = first.shard().map(ShardName::group).or(first::lockGroup).orElse("");
    if (first.lockGroup().isPresent()) {
      addJudgement(LockEntry.GROUP_KIND, group, lock.orElseThrow().problems());
    } else {
      addJudgement(Output.word(first.kind()), group, first.problems());
      addElection(first);
      addJob(first);
    }
    entry.stream()
        .filter(it -> !it.problems().isEmpty())
        .flatMap(it -> RecentError.of(it, at).stream())
        .max(Comparator.comparing(RecentError::at))
        .map(RecentError::type)
        .or(() -> exitCode(first))
        .ifPresent(cause -> addError(group, cause));
    lock.ifPresent(this::addLock);
  }

  private void addLock(LockEntry it) {
    gauge("lock_holders", "Elections of the lock that have a live holder.", it.held().size());
    gauge("lock_waiters", "Candidates that are waiting for the lock.", it.waiting());
    gauge("lock_recent_timeouts", "A lower bound; 0 means unknown.", (double) it.timeouts());
    seconds(
        "lock_longest_wait_seconds",
        "A lower bound for the longest recent wait.",
        Optional.of(it.longestWaitMillis()));
    seconds(
        "lock_longest_hold_seconds",
        "A lower bound for the longest current or recent hold.",
        Optional.of(it.longestHoldMillis()));
    seconds("lock_current_hold_seconds", "The oldest hold.", Optional.of(it.currentHoldMillis()));
  }

  private void addJudgement(String kind, String group, List<ElectionHealth.Problem> problems) {
    String info = "Always 1. The labels state what the election is for.";
    gauge("election_info", info, 1, "kind", kind, "group", group);
    String help = "1 for each current problem of the election; absent otherwise.";
    for (ElectionHealth.Problem it : problems) {
      gauge("election_problem", help, 1, "kind", kind, "group", group, "problem", Output.word(it));
    }
  }

  /** That of a command whose failure is a problem. A command stores no error. */
  private static Optional<String> exitCode(ElectionHealth it) {
    boolean isFailing =
        it.records().isFailed() || it.problems().contains(ElectionHealth.Problem.FLAPPING);
    return it.records()
        .lastFailure()
        .filter(run -> isFailing && run.result() == PeriodicRun.Result.FAILED)
        .filter(run -> !it.problems().isEmpty() && run.exitCode().isPresent())
        .map(run -> "exit code " + run.exitCode().getAsInt());
  }

  /** Every reader of the metrics sees the cause, so it must have nothing of an error's message. */
  private void addError(String group, String cause) {
    gauge(
        "election_error",
        "1 for the recent error of an election that has a problem.",
        1,
        "group",
        group,
        "cause",
        cause);
  }

  private void addElection(ElectionHealth it) {
    flag("election_has_leader", "1 if a live candidate leads.", it.leader().isPresent());
    it.leader()
        .ifPresent(leader ->
            gauge(
                "election_leader_token",
                "The fencing token of the leader.",
                (double) leader.token().value(),
                "candidate",
                leader.candidate().value()));
    gauge("election_standbys", "Candidates that are waiting.", it.standbys());
    seconds(
        "election_renewal_age_seconds",
        "Time since the holder last renewed its lease, as of the last read.",
        it.renewalAge().map(Duration::toMillis));
    flag(
        "election_paused",
        "1 if an operator has paused the election.",
        it.view().conditions().paused());
    flag(
        "election_scheduled",
        "1 if the election records a schedule.",
        it.records().schedule().isPresent());
  }

  /** A service and a lock have no schedule, but they record their runs too. */
  private void addJob(ElectionHealth it) {
    JobStatus records = it.endedRuns();
    Optional<JobSummary> job = it.job();
    if (job.isEmpty() && records.equals(JobStatus.NONE)) {
      return;
    }
    flag(
        "job_overdue",
        "1 if a run should have succeeded by now.",
        job.filter(JobSummary::overdue).isPresent());
    flag(
        "job_failed",
        "1 if the latest run did not succeed.",
        job.map(JobSummary::failed).orElse(records.isFailed()));
    job.ifPresent(status ->
        flag("job_running", "1 while a run is under way.", status.runningOn().isPresent()));
    seconds(
        "job_period_seconds",
        "The job's period.",
        records.schedule().map(schedule -> schedule.period().toMillis()));
    seconds(
        "job_due_timestamp_seconds",
        "When the next run is or was due.",
        records
            .dueAt()
            .or(() -> job.flatMap(JobSummary::dueSince))
            .or(() -> job.flatMap(JobSummary::nextRun))
            .map(Instant::toEpochMilli));
    addSuccess(records, job);
    seconds(
        "job_last_failure_timestamp_seconds",
        "When the last unsuccessful run started, or when a service failed.",
        records.lastFailure().map(run -> it.timeOfFailure(run).toEpochMilli()));
  }

  /** A job in the table has no records in its election. */
  private void addSuccess(JobStatus records, Optional<JobSummary> job) {
    Optional<JobSummary.Outcome> last = job.flatMap(JobSummary::lastResult);
    Optional<JobSummary.Outcome> success = last.filter(run -> run.result().equals("succeeded"));
    seconds(
        "job_last_success_timestamp_seconds",
        "When the last successful run started.",
        records
            .lastSuccess()
            .map(PeriodicRun::start)
            .or(() -> success.map(JobSummary.Outcome::start))
            .or(() -> job.flatMap(JobSummary::lastSuccess))
            .map(Instant::toEpochMilli));
    seconds(
        "job_last_success_duration_seconds",
        "How long the last successful run took.",
        records
            .lastSuccess()
            .flatMap(PeriodicRun::duration)
            .or(() -> success.flatMap(JobSummary.Outcome::duration))
            .map(Duration::toMillis));
  }

  private void flag(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  private void seconds(String name, String help, Optional<Long> millis) {
    millis.ifPresent(it -> gauge(name, help, it / MILLIS_PER_SECOND));
  }

  private void gauge(String name, String help, double value, String... more) {
    Stream<String> labels = Stream.concat(Stream.of("election", election), Stream.of(more));
    text.gauge("incumbent_" + name, help, value, labels.toArray(String[]::new));
  }
}
