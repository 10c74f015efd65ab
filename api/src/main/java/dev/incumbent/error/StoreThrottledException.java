package dev.incumbent.error;

import java.time.Duration;

/**
 * A store rejected a call because it is overloaded, and named a time to wait (HTTP's {@code
 * Retry-After}). Nothing took effect.
 *
 * <p>Thrown by a {@link dev.incumbent.store.LeaseStore}. The client makes no call of that store
 * until the time has passed, even if a lease runs out meanwhile. It waits at most one minute.
 */
public final class StoreThrottledException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  private final Duration retryAfter;

  /** A negative time counts as none. */
  public StoreThrottledException(String message, Duration retryAfter) {
    super(Failure.of(FailureCode.UNAVAILABLE, message));
    this.retryAfter = retryAfter.isNegative() ? Duration.ZERO : retryAfter;
  }

  /** How long the store asks not to be called. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
