package dev.incumbent.locks;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

/**
 * The body finished after the lock's lease had ended (K-7). Its fenced commits are valid, but its
 * other effects may have overlapped with the next holder's. Do not repeat the call without reading
 * the current state. Its code is {@link FailureCode#OUTCOME_UNKNOWN}.
 *
 * <p>If the body threw an exception, this one is only added to it as suppressed.
 */
public final class LockExpiredException extends OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Object result;

  LockExpiredException(String lock, @Nullable Object result) {
    super(
        Failure.of(
            FailureCode.OUTCOME_UNKNOWN,
            "The lease of %s ended before its body finished. The body may have taken effect,"
                    .formatted(lock)
                + " so check the current state before you repeat it."));
    this.result = result;
  }

  /** Returns what the body returned. It is not serialized. */
  public @Nullable Object result() {
    return result;
  }
}
