package dev.incumbent.jobs;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.jobs.JobTable.Reading;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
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
final class JobWatch {
  private static final Logger LOG = System.getLogger(Jobs.class.getName());

  /** A rollback is an event. It stays a problem for long enough that an alert reaches someone. */
  private static final Duration ROLLBACK_REPORTED = Duration.ofHours(1);

  private final String job;
  private final Map<Kind, WorkProblem> problems = new ConcurrentSkipListMap<>();
  private final SlowAttempts attempts = new SlowAttempts();
  private Optional<JobRow> previous = Optional.empty();
  private long rollbackNanos;

  JobWatch(String job) {
    this.job = job;
  }

  void checkRollback(Reading reading, long nanos) {
    Optional<JobRow> row = reading.row(job);
    Optional<String> lost =
        previous
            .flatMap(before -> row.map(after -> new JobRollback(before, after)))
            .flatMap(it -> it.describe(reading.now()));
    previous = row;
    if (lost.isPresent()) {
      LOG.log(Level.WARNING, lost.get());
      rollbackNanos = nanos;
      set(Kind.ROLLED_BACK, lost);
    } else if (nanos - rollbackNanos > ROLLBACK_REPORTED.toNanos()) {
      clear(Kind.ROLLED_BACK);
    }
  }

  /** Only for an attempt of this replica's candidate. Monitoring reports those of all replicas. */
  void checkSlow(Reading reading, JobStore store, @Nullable JobCandidate candidate)
      throws SQLException {
    SlowAttempts.RunHistory history =
        run ->
            store.autoCommit((table, connection) -> table.longestSuccesses(connection, job, run));
    JobRow row = reading.rows().get(job);
    if (row == null
        || candidate == null
        || row.latest().filter(candidate.runner()::isRunning).isEmpty()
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

  void checkAbandoned(int threads) {
    String detail =
        "Job '%s' has given up %d attempt(s) whose threads have not returned. With %d, it no longer runs on this replica. Take a thread dump, and restart the replica.";
    set(
        Kind.ABANDONED,
        Optional.of(detail)
            .filter(it -> threads > 0)
            .map(it -> it.formatted(job, threads, JobRunner.MAX_HUNG_THREADS)));
  }

  /** Without a detail, the problem has ended. */
  void set(Kind kind, Optional<String> detail) {
    detail.ifPresentOrElse(
        it -> problems.put(kind, new WorkProblem(kind, "job/" + job, it)), () -> clear(kind));
  }

  void clear(Kind kind) {
    problems.remove(kind);
  }

  List<WorkProblem> problems() {
    return List.copyOf(problems.values());
  }
}
