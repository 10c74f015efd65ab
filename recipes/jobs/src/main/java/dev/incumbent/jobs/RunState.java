package dev.incumbent.jobs;

import java.util.Locale;

/** The state of a run. All but the first two are final. */
public enum RunState {
  /** An attempt has started and has recorded no result yet. */
  RUNNING,
  /** An attempt failed or was interrupted, and another will follow. */
  RETRYING,
  SUCCEEDED,
  /**
   * No attempt succeeded, and none is left or safe, or the run was {@linkplain
   * RunRecord#isCancelled cancelled}.
   */
  FAILED,
  /** An attempt was cut short, and is not repeated; see {@link UnknownOutcome}. */
  UNKNOWN,
  /** One or more instants were not started, by the job's policy for missed instants. */
  MISSED;

  /** The name in lower case, as the table and the meters have it. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
