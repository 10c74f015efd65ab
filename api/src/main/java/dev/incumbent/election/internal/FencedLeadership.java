package dev.incumbent.election.internal;

import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.lineage.StartedTasks;
import java.util.function.Consumer;

/** What locks and fences need from a leadership: its candidacy's fences, and its stop requests. */
public interface FencedLeadership {
  /** Whether the calling thread has an open transaction in one of those fences' stores. */
  boolean isInTransaction();

  /** Returns the tasks that remember this leadership. */
  StartedTasks tasks();

  /** Only sets the stop signal. The lease is still renewed, and no drain bound starts. */
  void signalStop(StopSignal.Cause cause);

  /** Sets the listener for all later causes, of which the signal shows one. It must not block. */
  void onStop(Consumer<StopSignal.Cause> listener);

  /**
   * Sets what runs after the work and the last {@code Leadership.call} have returned, on the
   * candidacy's own thread. It counts as a part of the work: the release waits for it within the
   * drain bound, and the candidacy neither finishes nor leads again before it returns. The stop
   * signal is set first, as {@code CLOSING} if the work has ended by itself.
   *
   * @param action may block, and must not throw
   */
  void afterLastCall(Runnable action);

  /**
   * How much longer a fenced write may wait so that the work can return within its drain bound
   * (S-3), or {@link Long#MAX_VALUE} if no bound limits it.
   *
   * @param waitedNanos the time since the write started
   */
  long drainWaitNanos(long waitedNanos);
}
