package dev.incumbent.spring;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when a job has failed so often in a row that another replica should try it. A job that
 * fails everywhere must not keep the election moving, so hand-overs back off from 1 min to 1 h.
 *
 * <p>Threads: thread-safe.
 */
final class FailureStreaks {
  private static final long FIRST_BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long MAX_BACKOFF_NANOS = Duration.ofHours(1).toNanos();

  private final int limit;
  private final Map<String, Streak> streaks = new HashMap<>();

  /**
   * @param limit failures in a row; 0 for no hand-over
   */
  FailureStreaks(int limit) {
    this.limit = limit;
  }

  synchronized void succeeded(String job) {
    streaks.remove(job);
  }

  /** Counts a failure, and returns whether a hand-over is due. */
  synchronized boolean failed(String job, long nowNanos) {
    Streak streak = streaks.computeIfAbsent(job, it -> new Streak());
    streak.failures++;
    return limit > 0
        && streak.failures >= limit
        && (streak.backoffNanos == 0 || nowNanos - streak.handedOverNanos >= streak.backoffNanos);
  }

  synchronized boolean isOverLimit(String job) {
    return streaks.containsKey(job) && streaks.get(job).failures >= limit;
  }

  /** Starts the backoff. Returns false if the job has succeeded in the meantime. */
  synchronized boolean handOver(String job, long nowNanos) {
    Streak streak = streaks.get(job);
    if (streak == null || streak.failures < limit) {
      return false;
    }
    streak.failures = 0;
    streak.handedOverNanos = nowNanos;
    streak.backoffNanos =
        Math.min(MAX_BACKOFF_NANOS, Math.max(FIRST_BACKOFF_NANOS, 2 * streak.backoffNanos));
    return true;
  }

  /** The length of the job's latest backoff; zero if it has succeeded since. */
  synchronized Duration backoff(String job) {
    return Duration.ofNanos(streaks.getOrDefault(job, new Streak()).backoffNanos);
  }

  private static final class Streak {
    long failures;
    long handedOverNanos;
    long backoffNanos;
  }
}
