package dev.incumbent.gameday.config;

/** Why a game day was aborted. */
public enum AbortCause {
  SIGHUP,
  SIGINT,
  SIGTERM,
  SLO_VIOLATED,
  /** A step could not be carried out, or a fault did not take effect. */
  STEP_FAILED,
  /** The coordinator did not deliver the election's state. */
  UNOBSERVABLE
}
