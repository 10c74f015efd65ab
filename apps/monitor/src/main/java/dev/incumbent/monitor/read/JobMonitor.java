package dev.incumbent.monitor.read;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.monitor.health.QueueHealth.QueueReads;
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
    /** There is no job table, in the coordinator's database or beside a queue. */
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
      Visibility visibility,
      Optional<String> problem,
      Optional<TimedRead<JobInfo>> read,
      QueueReads queues) {
    public static final JobOverview NONE =
        new JobOverview(
            Visibility.NO_DATABASE, Optional.empty(), Optional.empty(), QueueReads.NONE);
  }

  private final JobSource source;
  private final Consumer<Optional<String>> log;
  private volatile OptionalLong startNanos = OptionalLong.empty();
  private volatile JobOverview latest =
      new JobOverview(Visibility.READING, Optional.empty(), Optional.empty(), QueueReads.NONE);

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
      latest = new JobOverview(Visibility.LIVE, Optional.empty(), Optional.of(read), readQueues());
    } catch (IncumbentException e) {
      latest = e.code() == FailureCode.NOT_FOUND ? withoutTable(e) : lost(e.failure().message());
    } catch (RuntimeException | OutOfMemoryError e) {
      Daemon.reportIfOutOfHeap(e);
      latest = lost(String.valueOf(e.getMessage()));
    }
    startNanos = OptionalLong.empty();
    log.accept(latest.problem().or(latest.queues()::problem));
  }

  /** The table is optional in the coordinator's database or beside a queue, until it was seen. */
  private JobOverview withoutTable(IncumbentException cause) {
    QueueReads queues = readQueues();
    return latest.read().isEmpty() && (source.isDefault() || !queues.equals(QueueReads.NONE))
        ? new JobOverview(Visibility.NO_TABLE, Optional.empty(), Optional.empty(), queues)
        : new JobOverview(
            Visibility.LOST, Optional.of(cause.failure().message()), latest.read(), queues);
  }

  /** A queue that cannot be read must not hide the scheduled jobs. */
  private QueueReads readQueues() {
    try {
      return latest.queues().next(source.store().get().queue().list());
    } catch (RuntimeException e) {
      return latest.queues().lost(String.valueOf(e.getMessage()));
    }
  }

  /** The result of the last refresh, unless the current one takes too long. */
  public JobOverview overview() {
    Duration limit = source.timeout();
    return startNanos.stream().anyMatch(it -> System.nanoTime() - it > limit.toNanos())
        ? lost("The database did not answer within " + JobSchedule.text(limit) + ".")
        : latest;
  }

  private JobOverview lost(String problem) {
    QueueReads queues = latest.queues();
    return new JobOverview(
        Visibility.LOST,
        Optional.of(problem),
        latest.read(),
        queues.latest().isEmpty() ? queues : queues.lost(problem));
  }
}
