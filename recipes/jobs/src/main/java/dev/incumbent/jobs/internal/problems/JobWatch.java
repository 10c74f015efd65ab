package dev.incumbent.jobs.internal.problems;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.runner.JobRunner;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The problems that one replica's polls find with one job. It only reports them.
 *
 * <p>Threads: the polling thread updates it, and any may read {@link #problems}.
 */
public final class JobWatch {

  /** An event stays a problem for long enough that an alert reaches someone. */
  private static final Duration EVENT_REPORTED = Duration.ofHours(1);

  private final String job;
  private final Map<Kind, WorkProblem> problems = new ConcurrentSkipListMap<>();
  private final SlowAttempts attempts = new SlowAttempts();
  private final Map<Kind, Long> eventNanos = new EnumMap<>(Kind.class);
  private Optional<JobRow> previous = Optional.empty();

  /** All rows of the last poll that had this job. */
  private Map<String, JobRow> lastRows = Map.of();

  public JobWatch(String job) {
    this.job = job;
  }

  /**
   * Compares a poll with the one before, for lost state and for another replica's time zone data.
   */
  public void checkRollback(Reading reading, Optional<CronSchedule> own, long nanos) {
    Optional<JobRow> row = reading.row(job);
    Optional<String> lost =
        previous
            .flatMap(before -> row.map(after -> new JobRollback(before, after)))
            .flatMap(it -> it.describe(reading.now()))
            .or(new LostPause(job, lastRows, reading.rows(), previous.isEmpty())::describe);
    Optional<String> mismatch =
        row.flatMap(it -> new ZoneMismatch(previous, it, own).describe(reading.now()));
    previous = row;
    lastRows = row.isPresent() ? reading.rows() : lastRows;
    lost.ifPresent(it -> LOG.log(Level.WARNING, it));
    mismatch
        .filter(_ -> !problems.containsKey(Kind.ZONE_MISMATCH))
        .ifPresent(it -> LOG.log(Level.WARNING, it));
    noteEvent(Kind.ROLLED_BACK, lost, nanos);
    noteEvent(Kind.ZONE_MISMATCH, mismatch, nanos);
  }

  private void noteEvent(Kind kind, Optional<String> detail, long nanos) {
    if (detail.isPresent()) {
      eventNanos.put(kind, nanos);
      set(kind, detail);
    } else if (nanos - eventNanos.getOrDefault(kind, nanos) > EVENT_REPORTED.toNanos()) {
      clear(kind);
    }
  }

  /**
   * Only for an attempt of this replica, whose candidate has {@code runner}. Monitoring reports
   * those of all replicas.
   */
  public void checkSlow(Reading reading, JobTableAccess access, @Nullable JobRunner runner)
      throws SQLException {
    SlowAttempts.RunHistory history =
        run ->
            access.autoCommit((table, connection) -> table.longestSuccesses(connection, job, run));
    JobRow row = reading.rows().get(job);
    if (row == null
        || runner == null
        || row.latest().filter(runner::isRunning).isEmpty()
        || !attempts.isSlow(row, reading.now(), history)) {
      clear(Kind.SLOW);
    } else if (!problems.containsKey(Kind.SLOW)) {
      RunRecord run = row.latest().orElseThrow();
      String detail =
          "Job '%s' has been running on %s since %s, far longer than any of its recent successes. If it is stuck, cancel the run, and give the job a timeout."
              .formatted(job, run.runner(), run.startedAt());
      LOG.log(Level.WARNING, detail);
      set(Kind.SLOW, Optional.of(detail));
    }
  }

  public void checkAbandoned(int threads) {
    String detail =
        "Job '%s' has given up %s attempt(s) whose threads have not returned. With %s, it no longer runs on this replica. Take a thread dump, and restart the replica.";
    set(
        Kind.ABANDONED,
        Optional.of(detail)
            .filter(_ -> threads > 0)
            .map(it -> it.formatted(job, threads, JobRunner.MAX_HUNG_THREADS)));
  }

  /** Without a detail, the problem has ended. */
  public void set(Kind kind, Optional<String> detail) {
    detail.ifPresentOrElse(
        it -> problems.put(kind, new WorkProblem(kind, ElectionKind.JOB_PREFIX + job, it)),
        () -> clear(kind));
  }

  void clear(Kind kind) {
    problems.remove(kind);
  }

  public List<WorkProblem> problems() {
    return List.copyOf(problems.values());
  }
}
