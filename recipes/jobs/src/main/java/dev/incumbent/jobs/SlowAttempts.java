package dev.incumbent.jobs;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Judges {@link JobInfo#slow}. It reads the history only for a long attempt, and only once. */
final class SlowAttempts {
  private static final Duration MIN_DURATION = Duration.ofMinutes(1);
  private static final int FACTOR = 3;

  /** Enough to include the month's end of a daily job. */
  private static final int RECENT_RUNS = 100;

  interface RunHistory {
    /** The two longest successes after the run with this number, the longest first. */
    List<RunRecord> longestSuccessesAfter(long run) throws SQLException;
  }

  private Optional<RunRecord> judged = Optional.empty();
  private Optional<Duration> longest = Optional.empty();

  boolean isSlow(JobRow row, Instant now, RunHistory history) throws SQLException {
    Duration age = Duration.between(row.latest().map(RunRecord::startedAt).orElse(now), now);
    if (!row.isRunning() || age.compareTo(MIN_DURATION) <= 0) {
      return false;
    }
    if (!judged.equals(row.latest())) {
      longest = longestOf(history.longestSuccessesAfter(row.lastRun() - RECENT_RUNS), row);
      judged = row.latest();
    }
    return longest.filter(it -> age.compareTo(it.multipliedBy(FACTOR)) > 0).isPresent();
  }

  /**
   * A single success that took longer than the job's interval is taken for an incident, such as a
   * wait for a locked table. It would otherwise hide the next hang.
   */
  private static Optional<Duration> longestOf(List<RunRecord> successes, JobRow row) {
    return successes.stream()
        .skip(successes.size() > 1 && overran(successes.get(0), row) ? 1 : 0)
        .findFirst()
        .map(SlowAttempts::durationOf);
  }

  private static boolean overran(RunRecord run, JobRow row) {
    Optional<CronSchedule> schedule = row.parseSchedule();
    Optional<Instant> first = schedule.flatMap(it -> it.next(run.startedAt()));
    Optional<Instant> second = first.flatMap(it -> schedule.orElseThrow().next(it));
    return second.isPresent() && first.orElseThrow().plus(durationOf(run)).isAfter(second.get());
  }

  private static Duration durationOf(RunRecord run) {
    return Duration.between(run.startedAt(), run.finishedAt().orElse(run.startedAt()));
  }
}
