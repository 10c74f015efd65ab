package dev.incumbent.jobs.internal;

import java.time.Duration;

/**
 * What an application's startup or shutdown keeps a job from starting (J-8). The last prevails.
 *
 * <p>A held job has no campaign but, unlike a drained one, keeps its schedule deployed. A leader
 * checks the hold again after reading the row, because it may have been elected before the
 * shutdown, or for a request that is gone.
 */
public enum JobHold {
  NONE,
  STARTING,
  /** The application is closing, but has requested the job itself. */
  EXCEPT_REQUEST,
  CLOSING;

  /** After this long, {@link #STARTING} no longer holds a job back. */
  public static final Duration MAX_STARTING = Duration.ofMinutes(5);

  /** A leader checks this too, because it may have been elected earlier, or for a request. */
  public boolean isClosed(boolean answersRequest) {
    return this == CLOSING || (this == EXCEPT_REQUEST && !answersRequest);
  }
}
