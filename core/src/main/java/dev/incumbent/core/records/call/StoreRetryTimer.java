package dev.incumbent.core.records.call;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.session.Backoff;

/**
 * Schedules retries of failed calls, with exponential backoff and jitter up to one second (L-5).
 * After a denial it waits one to two seconds.
 *
 * <p>Reads and writes back off separately, for at most a quarter of the TTL. A client that may be
 * leading keeps the normal backoff after a denial.
 */
public final class StoreRetryTimer {
  private static final long BASE_NANOS = 20_000_000;
  private static final long CAP_NANOS = 1_000_000_000;

  private final RecordStep step;
  private final Backoff backoff;

  /** The earliest time of the retry. Valid only from a failure until the next success. */
  private long atNanos;

  public StoreRetryTimer(RecordStep step) {
    this.step = step;
    backoff = new Backoff(step.random(), BASE_NANOS);
  }

  public void succeeded() {
    backoff.reset();
  }

  public void failed() {
    failed(CAP_NANOS);
  }

  /** Schedules a retry after at most {@code capNanos}. */
  public void failed(long capNanos) {
    atNanos = step.nanos() + backoff.nextAtLeastHalfNanos(Math.min(capNanos, CAP_NANOS));
  }

  /**
   * Schedules a retry after the longest delay, because retrying a denied call soon is pointless.
   */
  public void denied() {
    failed();
    atNanos = step.nanos() + CAP_NANOS + step.random().nextLong(CAP_NANOS);
  }

  /** Schedules a retry after exactly this time. */
  public void retryIn(long nanos) {
    failed();
    atNanos = step.nanos() + nanos;
  }

  public boolean isWaiting() {
    return backoff.hasFailed() && atNanos - step.nanos() > 0;
  }

  /** When the retry is due. */
  public long atNanos() {
    return atNanos;
  }
}
