package dev.incumbent.locks;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal.Cause;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Keeps the client's next caller out while a lock's body runs, and for up to a minute after its
 * lease is lost (K-11). Thread-safe.
 */
final class LocalExclusion {
  private static final long LOST_BODY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Opens when the body leaves, is revoked or closed, or its outer work ends. Not at a loss. */
  private final CountDownLatch vacated = new CountDownLatch(1);

  /** When the lease was lost; set at most once. */
  private volatile OptionalLong lostNanos = OptionalLong.empty();

  /** Closing or a revocation vacates. A withdrawal after the loss is only an abandonment. */
  void stopped(Leadership grant, Cause cause) {
    boolean isValid = !grant.remaining().isZero();
    if (cause == Cause.CLOSING || (cause == Cause.WITHDRAWN && isValid)) {
      vacate();
    } else if (!isValid && lostNanos.isEmpty()) {
      lostNanos = OptionalLong.of(System.nanoTime());
    }
  }

  void vacate() {
    vacated.countDown();
  }

  boolean isVacated() {
    return vacated.getCount() == 0;
  }

  /** Waits until the exclusion ends, or no longer applies. */
  void await(BooleanSupplier applies, long deadlineNanos)
      throws InterruptedException, TimeoutException {
    while (applies.getAsBoolean() && !isVacated()) {
      long now = System.nanoTime();
      if (now - lostNanos.orElse(now) > LOST_BODY_NANOS) {
        return;
      } else if (deadlineNanos - now <= 0) {
        throw new TimeoutException();
      }
      var _ = vacated.await(Math.min(deadlineNanos - now, POLL_NANOS), TimeUnit.NANOSECONDS);
    }
  }
}
