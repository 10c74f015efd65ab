package dev.incumbent.election;

/**
 * The work that a candidate does while it is the leader.
 *
 * <p>Every call of {@link #lead} is followed by exactly one call of {@link #ended} with the same
 * leadership, after {@code lead} has returned or thrown (C-1). Both run on a thread dedicated to
 * the candidacy, with no lock held (C-2). A slow or failing task affects only its own candidacy
 * (C-3). The thread is never interrupted (C-4), so watch {@link Leadership#stopSignal()}.
 *
 * <p>To lead thousands of elections without a thread for each, use {@link AsyncLeaderTask}.
 */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Does the leader's work. It is called after every fence has been claimed (S-4). Returning
   * releases the leadership and finishes the candidacy, unless the leadership had already been
   * lost. When the stop signal is set, stop the work and return: the leadership is released to
   * another candidate only after that (S-5).
   *
   * @throws Exception any exception releases the leadership. Under {@code Incumbent.lead}, the
   *     candidate rejoins the election after a backoff, and the work is retried. Under {@link
   *     Coordinator#campaign}, the candidacy finishes with that exception, unless the stop signal
   *     was already set
   */
  void lead(Leadership leadership) throws Exception;

  /**
   * Called when the coordinator has not acknowledged a renewal for a while (see {@link
   * Leadership#inJeopardy}). Use it to quiesce while the leadership is still valid.
   *
   * <p>It runs concurrently with {@link #lead} on another thread, with no lock held, after {@code
   * lead} has been called and before {@code ended} is. The leadership is not released until it
   * returns. Calls of this method and {@link #onSafe} alternate and never overlap. Changes that
   * cancel each other out while a call is running are not reported. No call starts after the stop
   * signal is set.
   */
  default void onJeopardy(Leadership leadership) {}

  /** Called after {@link #onJeopardy} when the coordinator responds again before the deadline. */
  default void onSafe(Leadership leadership) {}

  /** Called once, after {@link #lead} has returned, with the reason that the leadership ended. */
  default void ended(Leadership leadership, EndReason reason) {}
}
