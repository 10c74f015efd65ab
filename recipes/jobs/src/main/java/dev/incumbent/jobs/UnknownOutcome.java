package dev.incumbent.jobs;

/**
 * What follows an attempt of a job without a transaction that a crash, a lost lease or a shutdown
 * has cut short (J-3). An attempt that is known not to have started is always repeated.
 */
public enum UnknownOutcome {
  /** Run the instant again with the same idempotency key. Outside effects occur at least once. */
  RUN_AGAIN,
  /** Record the run as {@link RunState#UNKNOWN}. Outside effects occur at most once. */
  SKIP,
  /**
   * The default: {@link #RUN_AGAIN} if the job sets {@code maxAttempts} above 1 or {@code backoff},
   * or if its code has stopped at its stop signal, as through {@link JobRun#throwIfStopping}.
   * Otherwise the run is recorded as {@link RunState#UNKNOWN}.
   */
  RUN_AGAIN_IF_SAFE
}
