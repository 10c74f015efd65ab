package dev.incumbent.gameday.config;

/** Why a game day was aborted. */
public enum AbortCause {
  SIGHUP,
  SIGINT,
  SIGTERM,
  SLO_VIOLATED,
  /** The coordinator did not deliver the election's state. */
  UNOBSERVABLE
}
