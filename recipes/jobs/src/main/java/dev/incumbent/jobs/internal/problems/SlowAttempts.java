package dev.incumbent.jobs.internal.problems;

import dev.incumbent.internal.RecentSuccesses;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.schedule.JobRow;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Applies the rule of {@link RecentSuccesses} to a job's history, which it reads only for a long
 * attempt, and only once.
 */
public final class SlowAttempts {
  public interface RunHistory {
    /** The two longest successes after the run with this number. */
    List<RunRecord> longestSuccessesAfter(long run) throws SQLException;
  }

  private Optional<RunRecord> judged = Optional.empty();
  private RecentSuccesses successes = new RecentSuccesses();

  public boolean isSlow(JobRow row, Instant now, RunHistory history) throws SQLException {
    Duration age = Duration.between(row.latest().map(RunRecord::startedAt).orElse(now), now);
    if (!row.isRunning() || !RecentSuccesses.canBeSlow(age)) {
      return false;
    }
    if (!judged.equals(row.latest())) {
      successes = new RecentSuccesses();
      for (RunRecord run : history.longestSuccessesAfter(row.lastRun() - RecentSuccesses.KEPT)) {
        successes.add(Duration.between(run.startedAt(), run.finishedAt().orElse(run.startedAt())));
      }
      judged = row.latest();
    }
    return successes.isSlow(age);
  }
}
