package dev.incumbent.error;

/**
 * Thrown when no coordinator could serve the request: the node is not the leader, there is no
 * quorum, or no node is reachable. Nothing was changed.
 */
public sealed class UnavailableException extends IncumbentException
    permits StoreDeniedException, StoreThrottledException {
  private static final long serialVersionUID = 1L;

  public UnavailableException(Failure failure) {
    super(failure);
  }

  public UnavailableException(Failure failure, Throwable cause) {
    super(failure, cause);
  }
}
