package dev.incumbent.election.internal;

/** A leadership that knows the fences of its candidacy. */
public interface FencedLeadership {
  /** Whether the calling thread has an open transaction in one of those fences' stores. */
  boolean isInTransaction();
}
