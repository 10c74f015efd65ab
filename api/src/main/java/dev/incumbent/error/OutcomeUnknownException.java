package dev.incumbent.error;

/**
 * Thrown when a change was applied either once or not at all, and it is not known which. Read the
 * current state before you retry.
 */
public class OutcomeUnknownException extends IncumbentException {
  private static final long serialVersionUID = 1L;

  public OutcomeUnknownException(Failure failure) {
    super(failure);
  }

  public OutcomeUnknownException(Failure failure, Throwable cause) {
    super(failure, cause);
  }
}
