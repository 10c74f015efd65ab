package dev.incumbent.error;

/**
 * The base class of Incumbent's exceptions. It wraps a {@link Failure}.
 *
 * <p>Call {@link FailureCode#surelyNotApplied()} on {@link #code()} to find out whether the change
 * definitely had no effect. There are subclasses for the failures that callers commonly handle
 * separately.
 */
public class IncumbentException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Failure failure;

  public IncumbentException(Failure failure) {
    super(failure.message());
    this.failure = failure;
  }

  public IncumbentException(Failure failure, Throwable cause) {
    super(failure.message(), cause);
    this.failure = failure;
  }

  /** Returns the failure as data. */
  public final Failure failure() {
    return failure;
  }

  /** Returns the kind of failure. */
  public final FailureCode code() {
    return failure.code();
  }
}
