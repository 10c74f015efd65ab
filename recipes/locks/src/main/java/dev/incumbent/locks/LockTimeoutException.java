package dev.incumbent.locks;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;

/**
 * The lock was not acquired in time. The body did not run and never will, so it is safe to retry.
 * Its code is {@link FailureCode#UNAVAILABLE}. The timeout of a nested lock also passes through the
 * outer call, whose body has then run in part.
 *
 * <p>It does not prove that the key is held (K-5): another key may occupy the same election, or the
 * coordinator or a fence may be unreachable.
 */
public final class LockTimeoutException extends IncumbentException {
  private static final long serialVersionUID = 1L;

  LockTimeoutException(String message) {
    super(Failure.of(FailureCode.UNAVAILABLE, message));
  }
}
