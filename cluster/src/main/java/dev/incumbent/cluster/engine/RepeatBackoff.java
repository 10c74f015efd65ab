package dev.incumbent.cluster.engine;

import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.ApiStatus;

/**
 * Spaces out a transfer or a warning that a lasting fault would repeat. The first is immediate. The
 * delay then doubles from 4 s to 5 minutes, and starts again once 5 more minutes pass without one.
 *
 * <p>Threads: not thread-safe.
 */
@ApiStatus.Internal
public final class RepeatBackoff {
  private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(5);

  private long lastNanos;
  private long delayNanos;

  /** Returns whether the action may happen now, and if so counts it. */
  public boolean tryAcquire(long nowNanos) {
    long lateNanos = delayNanos == 0 ? MAX_NANOS : nowNanos - lastNanos - delayNanos;
    if (lateNanos >= 0) {
      delayNanos = lateNanos >= MAX_NANOS ? MIN_NANOS : Math.min(2 * delayNanos, MAX_NANOS);
      lastNanos = nowNanos;
    }
    return lateNanos >= 0;
  }
}
