package dev.incumbent.monitor.dashboard;

import dev.incumbent.jobs.RunRecord;
import dev.incumbent.monitor.read.JobMonitor;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import dev.incumbent.monitor.read.JobMonitor.Visibility;
import dev.incumbent.monitor.read.JobSource;
import dev.incumbent.monitor.read.OutageLog;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the job table while a page is open, and the jobs' runs while a page shows them.
 *
 * <p>Thread-safe. No method waits for the database.
 */
final class DashboardJobs implements AutoCloseable {
  static final int MAX_RUNS = 20;

  /** How many runs of each job are searched for failures: the default size of its history. */
  static final int SEARCHED_RUNS = 100;

  /** The newest runs by job, or why they cannot be read. */
  record RunLists(Map<String, List<RunRecord>> byJob, Optional<String> problem) {}

  private final JobSource source;
  private final JobMonitor monitor;
  private final DemandPoller jobPoller;
  private final DemandPoller runPoller;
  private final DemandPoller searchPoller;
  private final Map<Integer, RunLists> runsByLimit = new ConcurrentHashMap<>();

  DashboardJobs(JobSource source, Duration interval, Output output) {
    this.source = source;
    // The page shows the cause, and an outage of the coordinator's database is already logged.
    this.monitor =
        new JobMonitor(
            source,
            source.isDefault()
                ? problem -> {}
                : new OutageLog(output, "the jobs", "the job database"));
    this.jobPoller = new DemandPoller("incumbent-ui-jobs", interval, this::readJobs, it -> {});
    this.runPoller =
        new DemandPoller("incumbent-ui-runs", interval, () -> read(MAX_RUNS), it -> {});
    this.searchPoller =
        new DemandPoller(
            "incumbent-ui-failures", interval.multipliedBy(2), () -> read(SEARCHED_RUNS), it -> {});
  }

  private Optional<String> readJobs() {
    monitor.refresh();
    return Optional.empty();
  }

  private Optional<String> read(int limit) {
    try {
      runsByLimit.put(
          limit, new RunLists(source.store().get().recentRuns(limit), Optional.empty()));
    } catch (RuntimeException e) {
      runsByLimit.put(limit, new RunLists(Map.of(), Optional.of(String.valueOf(e.getMessage()))));
    }
    return Optional.empty();
  }

  /** Also asks for another read. */
  JobOverview overview() {
    boolean current = jobPoller.demand().current();
    JobOverview overview = monitor.overview();
    return current || overview.problem().isPresent()
        ? overview
        : new JobOverview(Visibility.READING, Optional.empty(), overview.read());
  }

  /** Also asks for another read. Empty until there is a current one. */
  Optional<RunLists> runs() {
    return runPoller.demand().current()
        ? Optional.ofNullable(runsByLimit.get(MAX_RUNS))
        : Optional.empty();
  }

  /** Like {@link #runs}, with the newest {@link #SEARCHED_RUNS} of each job. */
  Optional<RunLists> searchedRuns() {
    return searchPoller.demand().current()
        ? Optional.ofNullable(runsByLimit.get(SEARCHED_RUNS))
        : Optional.empty();
  }

  JobSource source() {
    return source;
  }

  @Override
  public void close() {
    jobPoller.close();
    runPoller.close();
    searchPoller.close();
  }
}
