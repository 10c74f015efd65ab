package dev.incumbent.core.session;

import java.util.OptionalLong;

/**
 * Seeded bug: a lease that was valid when acknowledged is never checked again, however much time
 * has passed. The checker must report S-7.
 */
public record RenewedLease(
    ClockReading sentAt, long deadlineNanos, OptionalLong maxWallGainMillis) {
  public boolean validAt(ClockReading now) {
    return true;
  }

  public long jeopardyNanos() {
    return deadlineNanos;
  }

  public boolean inJeopardyAt(ClockReading now) {
    return false;
  }

  public long remainingNanos(ClockReading now) {
    return Math.max(1, deadlineNanos - now.nanos());
  }
}
