package dev.incumbent.gameday.observation;

/**
 * An event on a game day's timeline.
 *
 * @param atNanos when this process observed it, on {@code System.nanoTime}
 * @param candidate the candidate concerned; empty if none
 * @param token the token of the leadership concerned; 0 if none
 */
public record TimelineEvent(long atNanos, Kind kind, String candidate, long token, String text) {
  /** The kind of event. */
  public enum Kind {
    JOINED,
    LEFT,
    GRANTED,
    PROMOTED,
    WITHDRAWN,
    ENDED,
    RESYNC,
    CONNECTION,
    /** A fault was injected. */
    FAULT,
    /** A fault ended: a process was resumed or restarted, or a partition was removed. */
    HEALED,
    /** A valid write was accepted. */
    ACCEPTED,
    /** The store rejected a stale write. */
    REFUSED,
    /** The store accepted a stale write. */
    VIOLATION,
    NOTE
  }
}
