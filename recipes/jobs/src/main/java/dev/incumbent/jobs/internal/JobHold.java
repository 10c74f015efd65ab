package dev.incumbent.jobs.internal;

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

  /** A leader checks this too, because it may have been elected earlier, or for a request. */
  public boolean isClosed(boolean answersRequest) {
    return this == CLOSING || (this == EXCEPT_REQUEST && !answersRequest);
  }
}
