package dev.incumbent.monitor.dashboard;

import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.jobs.RunQueries;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.monitor.dashboard.DemandCache.Answer;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.monitor.read.JobMonitor.Visibility;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.monitor.read.OutageLog;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the job table while a page is open, and those runs that a page shows.
 *
 * <p>Thread-safe. No method waits for the database.
 */
final class DashboardJobs implements AutoCloseable {
  static final int MAX_RUNS = 20;
  static final int MAX_FAILURES = 1_000;
  private static final int MAX_FAILED_ROWS = 50;

  /** The runs that a view needs. */
  sealed interface Selection {}

  /** The newest runs of these jobs, newest first. */
  record Recent(List<String> jobs) implements Selection {}

  /** The job's newest runs, and then its older failures and its oldest run. */
  record History(String job) implements Selection {}

  /** The newest failures that match, and then the runs that repeat their instants. */
  record Failures(String prefix, String text) implements Selection {}

  /** The oldest run of each job that has lost earlier ones. */
  record Oldest() implements Selection {}

  private final JobSource source;
  private final JobMonitor monitor;
  private final DemandPoller jobPoller;
  private final DemandCache<Selection, RunRecord> runs;
  private final DemandCache<String, QueuedRun> failedRows;

  DashboardJobs(JobSource source, Duration interval, Output output) {
    this.source = source;
    // The page shows the cause, and an outage of the coordinator's database is already logged.
    this.monitor =
        new JobMonitor(
            source,
            source.isDefault() ? _ -> {} : new OutageLog(output, "the jobs", "the job database"));
    this.jobPoller = new DemandPoller("incumbent-ui-jobs", interval, this::readJobs, _ -> {});
    this.runs = new DemandCache<>("incumbent-ui-runs", interval, this::read);
    this.failedRows =
        new DemandCache<>(
            "incumbent-ui-queue",
            interval,
            job -> source.store().get().queue().failed(job, MAX_FAILED_ROWS));
  }

  private Optional<String> readJobs() {
    monitor.refresh();
    return Optional.empty();
  }

  private List<RunRecord> read(Selection selection) {
    RunQueries queries = new RunQueries(source.store().get());
    return switch (selection) {
      case Recent(List<String> jobs) -> queries.recent(jobs, MAX_RUNS);
      case Oldest() -> queries.oldest();
      case History(String job) -> {
        List<RunRecord> all = new ArrayList<>(queries.recent(List.of(job), MAX_RUNS));
        if (all.size() == MAX_RUNS) {
          all.addAll(queries.failuresBefore(job, all.getLast().number(), MAX_FAILURES));
        }
        yield all;
      }
      case Failures(String prefix, String text) -> {
        List<RunRecord> all = new ArrayList<>(queries.failures(prefix, text, MAX_FAILURES));
        all.addAll(queries.repeats(all));
        yield all;
      }
    };
  }

  /** Also asks for another read. */
  JobOverview overview() {
    boolean current = jobPoller.demand().current();
    JobOverview overview = monitor.overview();
    return current || overview.problem().isPresent()
        ? overview
        : new JobOverview(Visibility.READING, Optional.empty(), overview.read(), overview.queues());
  }

  /** Also asks for another read. Empty until there is a current one. */
  Optional<Answer<RunRecord>> runs(Selection selection) {
    return runs.get(selection);
  }

  /** Like {@link #runs}, for a queued job. */
  Optional<Answer<QueuedRun>> failedRows(String job) {
    return failedRows.get(job);
  }

  JobSource source() {
    return source;
  }

  @Override
  public void close() {
    jobPoller.close();
    runs.close();
    failedRows.close();
  }
}
