package dev.incumbent.error;

/**
 * Thrown when the leadership of a call has ended or passed its deadline. Stop the work immediately.
 */
public final class LeadershipLostException extends IncumbentException {
  private static final long serialVersionUID = 1L;

  public LeadershipLostException(Failure failure) {
    super(failure);
  }

  public LeadershipLostException(Failure failure, Throwable cause) {
    super(failure, cause);
  }
}
