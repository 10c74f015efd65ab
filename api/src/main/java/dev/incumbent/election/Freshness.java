package dev.incumbent.election;

/** How current a read must be. */
public enum Freshness {
  /** The read reflects every change that was acknowledged before it started. Requires a quorum. */
  LINEARIZABLE,
  /**
   * The read immediately returns the queried node's local state, with an upper bound on its age
   * (S-10).
   */
  STALE
}
