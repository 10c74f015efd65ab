package dev.incumbent.internal.leader;

import dev.incumbent.fencing.FencingToken;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when a job has failed so often in a row that another replica should try it (L-6).
 *
 * <ul>
 *   <li>A job that fails everywhere must not keep the election moving, so its hand-overs back off
 *       from 1 min to 1 h.
 *   <li>A hand-over stops the job until the election's other methods return, even if it recovers.
 *       It may therefore wait for them, for up to 5 min.
 *   <li>A postponed hand-over stays due without another failure, until the job succeeds or the
 *       leadership stops.
 * </ul>
 *
 * <p>Threads: not thread-safe. It has no clock, and calls nothing.
 */
final class HandOverPolicy {
  private static final long FIRST_BACKOFF_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long MAX_BACKOFF_NANOS = Duration.ofHours(1).toNanos();
  private static final long MAX_WAIT_NANOS = Duration.ofMinutes(5).toNanos();

  /** A hand-over of the leadership with this token, which a method's failures have made due. */
  record DueHandOver(LeaderOnlyMethod method, FencingToken token, long sinceNanos) {}

  private final int limit;
  private final Map<String, Streak> streaks = new TreeMap<>();
  private final Map<String, DueHandOver> postponed = new TreeMap<>();

  /**
   * @param limit failures in a row; 0 for no hand-over
   */
  HandOverPolicy(int limit) {
    this.limit = limit;
  }

  void succeeded(String job) {
    streaks.remove(job);
    postponed.remove(job);
  }

  /** Counts a failure, and returns whether a hand-over is due. */
  boolean failed(String job, long nowNanos) {
    Streak streak = streaks.computeIfAbsent(job, _ -> new Streak());
    streak.failures++;
    return isOverLimit(job)
        && (streak.backoffNanos == 0 || nowNanos - streak.handedOverNanos >= streak.backoffNanos);
  }

  /** Whether the job's hand-over may still wait for other methods. */
  boolean mayWait(String job, long nowNanos) {
    DueHandOver due = postponed.get(job);
    return due == null || nowNanos - due.sinceNanos() < MAX_WAIT_NANOS;
  }

  /** Returns false if it is already postponed, or the job has succeeded in the meantime. */
  boolean postpone(DueHandOver due) {
    String job = due.method().name();
    return isOverLimit(job) && postponed.putIfAbsent(job, due) == null;
  }

  /** Returns the postponed hand-overs of this leadership, and forgets those of any other. */
  List<DueHandOver> retainPostponed(Optional<FencingToken> leading) {
    postponed.values().removeIf(it -> !leading.equals(Optional.of(it.token())));
    return List.copyOf(postponed.values());
  }

  /** Starts the backoff. Returns false if the job has succeeded in the meantime. */
  boolean handOver(String job, long nowNanos) {
    Streak streak = streaks.get(job);
    if (streak == null || streak.failures < limit) {
      return false;
    }
    postponed.remove(job);
    streak.failures = 0;
    streak.handedOverNanos = nowNanos;
    streak.backoffNanos =
        Math.min(MAX_BACKOFF_NANOS, Math.max(FIRST_BACKOFF_NANOS, 2 * streak.backoffNanos));
    return true;
  }

  /** The length of the job's latest backoff; zero if it has succeeded since. */
  Duration backoff(String job) {
    return Duration.ofNanos(streaks.getOrDefault(job, new Streak()).backoffNanos);
  }

  private boolean isOverLimit(String job) {
    return limit > 0 && streaks.containsKey(job) && streaks.get(job).failures >= limit;
  }

  private static final class Streak {
    long failures;
    long handedOverNanos;
    long backoffNanos;
  }
}
