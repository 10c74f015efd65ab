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
final class WitnessedLeadership {
  private final String candidate;
  private final long token;
  private final LongSupplier clock;
  private final BooleanSupplier valid;
  private final long begunNanos;
  private final AtomicLong validNanos;

  /**
   * Begins as the work does.
   *
   * @param clock one monotonic clock for all of them, in nanoseconds
   * @param valid whether the leadership is valid now
   */
  WitnessedLeadership(String candidate, long token, LongSupplier clock, BooleanSupplier valid) {
    this.candidate = candidate;
    this.token = token;
    this.clock = clock;
    this.valid = valid;
    this.begunNanos = clock.getAsLong();
    this.validNanos = new AtomicLong(begunNanos - 1);
    if (valid.getAsBoolean()) {
      validNanos.set(begunNanos);
    }
  }

  /** Whether it is valid, which is written down. */
  boolean isValid() {
    long now = clock.getAsLong();
    boolean isValid = valid.getAsBoolean();
    if (isValid) {
      validNanos.accumulateAndGet(now, Math::max);
    }
    return isValid;
  }

  boolean beganAfter(long nanos) {
    return begunNanos - nanos > 0;
  }

  /** Whether its work began within a valid leadership; else it shows nothing about others. */
  boolean beganValid() {
    return validNanos.get() - begunNanos >= 0;
  }

  /** Whether it was valid when that one, which began later, was, too. */
  boolean overlaps(WitnessedLeadership later) {
    return validNanos.get() - later.begunNanos > 0;
  }

  long begunNanos() {
    return begunNanos;
  }

  long token() {
    return token;
  }

  @Override
  public String toString() {
    long millis = (validNanos.get() - begunNanos) / 1_000_000;
    return candidate + " with token " + token + ", seen valid for " + millis + " ms";
  }
}
