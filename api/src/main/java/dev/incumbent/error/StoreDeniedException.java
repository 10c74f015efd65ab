package dev.incumbent.error;

/**
 * Thrown when a store rejects a call for a reason that a retry cannot fix, such as a wrong password
 * or a missing privilege. Nothing was changed.
 *
 * <p>A {@link dev.incumbent.store.LeaseStore} throws this exception. The client reports the message
 * immediately in its log and its health, and retries slowly, so that it recovers once an operator
 * has removed the cause. The message states the cause first and the remedy second, and contains no
 * secrets.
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
