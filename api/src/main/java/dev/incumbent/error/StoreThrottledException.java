package dev.incumbent.error;

import java.time.Duration;

/**
 * Thrown when an overloaded store rejects a call and specifies a time to wait, as with HTTP's
 * {@code Retry-After}. Nothing was changed.
 *
 * <p>A {@link dev.incumbent.store.LeaseStore} throws this exception. Until the time has passed, but
 * for at most one minute, the client only renews its leaderships, and no faster than usual.
 */
public final class StoreThrottledException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  private final Duration retryAfter;

  /** Creates the exception. A negative {@code retryAfter} is treated as zero. */
  public StoreThrottledException(String message, Duration retryAfter) {
    super(Failure.of(FailureCode.UNAVAILABLE, message));
    this.retryAfter = retryAfter.isNegative() ? Duration.ZERO : retryAfter;
  }

  /** Returns how long the store asked the client to wait. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
