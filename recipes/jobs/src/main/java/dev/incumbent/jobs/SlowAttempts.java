package dev.incumbent.jobs;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Judges {@link JobInfo#slow}. It reads the history only for a long attempt, and only once. */
final class SlowAttempts {
  private static final Duration MIN_DURATION = Duration.ofMinutes(1);
  private static final int FACTOR = 3;

  /** Enough to include the month's end of a daily job. */
  private static final int RECENT_RUNS = 100;

  interface RunHistory {
    /** The longest successful attempt among the runs after the one with this number. */
    Optional<Duration> longestSuccessAfter(long run) throws SQLException;
  }

  private Optional<RunRecord> judged = Optional.empty();
  private Optional<Duration> longest = Optional.empty();

  boolean isSlow(JobRow row, Instant now, RunHistory history) throws SQLException {
    Duration age = Duration.between(row.latest().map(RunRecord::startedAt).orElse(now), now);
    if (!row.isRunning() || age.compareTo(MIN_DURATION) <= 0) {
      return false;
    }
    if (!judged.equals(row.latest())) {
      longest = history.longestSuccessAfter(row.lastRun() - RECENT_RUNS);
      judged = row.latest();
    }
    return longest.filter(it -> age.compareTo(it.multipliedBy(FACTOR)) > 0).isPresent();
  }
}
