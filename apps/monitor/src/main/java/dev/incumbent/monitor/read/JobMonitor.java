package dev.incumbent.monitor.read;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.monitor.health.TimedRead;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The latest state of the jobs in an application's database.
 *
 * <p>Threads: one thread calls {@link #refresh}, so a database that hangs holds one thread and one
 * connection. Any may call {@link #overview}, which never blocks.
 */
public final class JobMonitor {
  public enum Visibility {
    /** The coordinator is not a database, and none was named. */
    NO_DATABASE,
    /** The coordinator's database has no job table. */
    NO_TABLE,
    READING,
    LIVE,
    LOST
  }

  /**
   * The jobs, or why they are not known.
   *
   * @param read the last successful one
   */
  public record JobOverview(
      Visibility visibility, Optional<String> problem, Optional<TimedRead<JobInfo>> read) {
    public static final JobOverview NONE =
        new JobOverview(Visibility.NO_DATABASE, Optional.empty(), Optional.empty());
  }

  private final JobSource source;
  private final Consumer<Optional<String>> log;
  private volatile OptionalLong startNanos = OptionalLong.empty();
  private volatile JobOverview latest =
      new JobOverview(Visibility.READING, Optional.empty(), Optional.empty());

  /**
   * Reads nothing yet.
   *
   * @param log receives the problem of each read
   */
  public JobMonitor(JobSource source, Consumer<Optional<String>> log) {
    this.source = source;
    this.log = log;
  }

  /** Reads all jobs; blocks until that has succeeded or failed. */
  public void refresh() {
    long start = System.nanoTime();
    startNanos = OptionalLong.of(start);
    try {
      List<JobInfo> jobs = source.store().get().list();
      // The database read its clock after the time spent connecting.
      TimedRead<JobInfo> read = new TimedRead<>(jobs, Instant.now(), start);
      latest = new JobOverview(Visibility.LIVE, Optional.empty(), Optional.of(read));
    } catch (IncumbentException e) {
      // The table is optional only in the coordinator's database, and only until it has been seen.
      boolean isOptional = source.isDefault() && latest.read().isEmpty();
      latest =
          isOptional && e.failure().code() == FailureCode.NOT_FOUND
              ? new JobOverview(Visibility.NO_TABLE, Optional.empty(), Optional.empty())
              : lost(e.failure().message());
    } catch (RuntimeException | OutOfMemoryError e) {
      Daemon.reportIfOutOfHeap(e);
      latest = lost(String.valueOf(e.getMessage()));
    }
    startNanos = OptionalLong.empty();
    log.accept(latest.problem());
  }

  /** The result of the last refresh, unless the current one takes too long. */
  public JobOverview overview() {
    Duration limit = source.timeout();
    return startNanos.stream().anyMatch(it -> System.nanoTime() - it > limit.toNanos())
        ? lost("The database did not answer within " + JobSchedule.text(limit) + ".")
        : latest;
  }

  private JobOverview lost(String problem) {
    return new JobOverview(Visibility.LOST, Optional.of(problem), latest.read());
  }
}
