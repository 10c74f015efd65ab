package dev.incumbent.error;

/**
 * Thrown when the client's credential lacks a permission on the built-in cluster (S-13). Nothing
 * was changed, and a retry with the same credential fails again. The message names the missing
 * permission and the command that issues it.
 *
 * <p>A denied lock throws it. A denied candidacy fails with it under {@code Coordinator.campaign},
 * {@code onlyIfVacant} or {@code finishAfterLoss}. Otherwise {@code Incumbent.lead}, jobs, shards
 * and {@code @LeaderOnly} log it and try again within a minute. For two minutes after a denied
 * campaign, the client's health names the permission, Spring's health indicator is {@code DOWN},
 * and the meter {@code incumbent.can.lead} is 0. A denied command exits with 2.
 */
public final class PermissionDeniedException extends RejectedException {
  private static final long serialVersionUID = 1L;

  public PermissionDeniedException(Failure failure) {
    super(failure);
  }

  /** Returns the missing permission as a URI, such as {@code incumbent:lead:orders}. */
  public String permission() {
    return failure().allowed();
  }
}
