package dev.incumbent.election.internal;

import dev.incumbent.election.StopSignal;
import java.util.function.Consumer;

/** What locks need from a leadership: the fences of its candidacy, and its stop requests. */
public interface FencedLeadership {
  /** Whether the calling thread has an open transaction in one of those fences' stores. */
  boolean isInTransaction();

  /** Only sets the stop signal. The lease is still renewed, and no drain bound starts. */
  void signalStop(StopSignal.Cause cause);

  /** Sets the listener for all later causes, of which the signal shows one. It must not block. */
  void onStop(Consumer<StopSignal.Cause> listener);
}
