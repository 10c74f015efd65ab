package dev.incumbent.error;

/**
 * A store rejected a call for a reason that retrying does not change: a wrong password, a missing
 * privilege. Nothing took effect.
 *
 * <p>Thrown by a {@link dev.incumbent.store.LeaseStore}. The client reports the message immediately
 * in its log and its health, and retries slowly, so that it recovers once an operator has removed
 * the cause. The message states the cause first and the remedy second, and contains no secret.
 */
public final class StoreDeniedException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public StoreDeniedException(String message) {
    super(Failure.of(FailureCode.UNAVAILABLE, message));
  }

  public StoreDeniedException(String message, Throwable cause) {
    super(Failure.of(FailureCode.UNAVAILABLE, message), cause);
  }
}
