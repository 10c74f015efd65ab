package dev.incumbent.jobs;

/** What follows an attempt that started and recorded no result, as after a crash (J-3). */
public enum UnknownOutcome {
  /** Run the instant again with the same idempotency key. Outside effects occur at least once. */
  RUN_AGAIN,
  /** Record the run as {@link RunState#UNKNOWN}. Outside effects occur at most once. */
  SKIP
}
