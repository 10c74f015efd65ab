package dev.incumbent.fencing.internal;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;

/**
 * Marks a failed pre-flight check as the outage of another service. The client reports it as a
 * problem but stays healthy, or that outage would fail the probes of all of the service's callers.
 */
public final class CalleeOutage {
  private static final String VALUE = "callee";

  private CalleeOutage() {}

  public static UnavailableException of(String message, Throwable cause) {
    return new UnavailableException(
        new Failure(FailureCode.UNAVAILABLE, message, VALUE, ""), cause);
  }

  public static boolean isCauseOf(Throwable thrown) {
    return thrown instanceof UnavailableException e && e.failure().value().equals(VALUE);
  }
}
