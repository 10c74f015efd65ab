package dev.incumbent.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The durations of the newest successes of a job or method, and the one rule for "slow": over a
 * minute, and over three times the second longest success, or the only one. The longest is ignored,
 * so that one wait for a locked table does not hide the next hang.
 *
 * <p>Threads: thread-safe.
 */
public final class RecentSuccesses {
  /** Enough to include several month ends of a daily job. */
  public static final int KEPT = 100;

  private static final Duration MIN_SLOW = Duration.ofMinutes(1);
  private static final int SLOW_FACTOR = 3;

  private final Deque<Duration> durations = new ArrayDeque<>();

  /** If false, work that has run this long is not slow, whatever its successes were. */
  public static boolean canBeSlow(Duration elapsed) {
    return elapsed.compareTo(MIN_SLOW) > 0;
  }

  public synchronized void add(Duration duration) {
    if (durations.size() == KEPT) {
      durations.removeFirst();
    }
    durations.addLast(duration);
  }

  public synchronized boolean isSlow(Duration elapsed) {
    if (durations.isEmpty() || !canBeSlow(elapsed)) {
      return false;
    }
    List<Duration> sorted = durations.stream().sorted().toList();
    Duration usualMaximum = sorted.get(Math.max(0, sorted.size() - 2));
    return elapsed.compareTo(usualMaximum.multipliedBy(SLOW_FACTOR)) > 0;
  }
}
