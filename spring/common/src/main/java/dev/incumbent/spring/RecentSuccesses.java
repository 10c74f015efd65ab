package dev.incumbent.spring;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The durations of a method's newest successful calls, which decide whether a call is slow.
 *
 * <p>Threads: thread-safe.
 */
final class RecentSuccesses {
  private static final long MIN_SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int SLOW_FACTOR = 3;
  private static final int KEPT = 100;

  private final long[] durationNanos = new long[KEPT];
  private long count;

  synchronized void add(long nanos) {
    durationNanos[(int) (count++ % KEPT)] = nanos;
  }

  /** Ignores the longest success, so that one wait for a locked table does not hide a hang. */
  synchronized boolean isSlow(long nanos) {
    if (count == 0 || nanos <= MIN_SLOW_NANOS) {
      return false;
    }
    long[] sorted = Arrays.stream(durationNanos).limit(count).sorted().toArray();
    return nanos > SLOW_FACTOR * sorted[Math.max(0, sorted.length - 2)];
  }
}
