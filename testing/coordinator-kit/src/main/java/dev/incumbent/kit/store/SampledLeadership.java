package dev.incumbent.kit.store;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * One leadership as seen from outside: when its work started, and the last instant at which it was
 * certainly valid.
 *
 * <p>The clock is read before the leadership is queried. A leadership that is valid both before and
 * after an instant was valid at that instant, so a busy machine can delay an observation but cannot
 * falsify it.
 *
 * <p>Threads: thread-safe.
 */
final class SampledLeadership {
  private final String candidate;
  private final long token;
  private final LongSupplier clock;
  private final BooleanSupplier valid;
  private final long startNanos;
  private final AtomicLong validNanos;

  /**
   * Records the start of the work.
   *
   * @param clock a monotonic clock in nanoseconds, shared by all leaderships
   * @param valid whether the leadership is valid now
   */
  SampledLeadership(String candidate, long token, LongSupplier clock, BooleanSupplier valid) {
    this.candidate = candidate;
    this.token = token;
    this.clock = clock;
    this.valid = valid;
    this.startNanos = clock.getAsLong();
    this.validNanos = new AtomicLong(startNanos - 1);
    if (valid.getAsBoolean()) {
      validNanos.set(startNanos);
    }
  }

  /** Returns whether the leadership is valid, and if so records the time. */
  boolean isValid() {
    long now = clock.getAsLong();
    boolean isValid = valid.getAsBoolean();
    if (isValid) {
      validNanos.accumulateAndGet(now, Math::max);
    }
    return isValid;
  }

  boolean startedAfter(long nanos) {
    return startNanos - nanos > 0;
  }

  /** Returns whether it was valid when its work started. If not, it proves nothing about others. */
  boolean startedValid() {
    return validNanos.get() - startNanos >= 0;
  }

  /** Returns whether it was still valid after the given later leadership had started. */
  boolean overlaps(SampledLeadership later) {
    return validNanos.get() - later.startNanos > 0;
  }

  long startNanos() {
    return startNanos;
  }

  long token() {
    return token;
  }

  @Override
  public String toString() {
    long millis = (validNanos.get() - startNanos) / 1_000_000;
    return candidate + " with token " + token + ", seen valid for " + millis + " ms";
  }
}
