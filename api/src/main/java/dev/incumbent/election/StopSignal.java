package dev.incumbent.election;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Signals that a leader's work must stop. The signal is set immediately, never waits behind a
 * callback (C-2), is never cleared, and can be read from any thread. It is also set as soon as the
 * deadline has passed, because every read checks the clock (S-7).
 */
public interface StopSignal {
  /** The reason for stopping. */
  enum Cause {
    /**
     * The leadership ended or its deadline passed, so effects are no longer protected. Stop
     * immediately.
     */
    LOST,
    /**
     * The coordinator withdrew the leadership. Stop before the deadline, which is no longer
     * extended.
     */
    WITHDRAWN,
    /** A planned handover was requested or is due. Stop gracefully. */
    HANDOVER,
    /** The application is closing the candidacy. */
    CLOSING,
    /**
     * The candidate's health check failed, so another candidate should lead, or its etcd is almost
     * full.
     */
    UNHEALTHY
  }

  /** Returns the first cause for which the signal was set, or empty if it is not set. */
  Optional<Cause> cause();

  /** Returns whether the signal is set. It reads {@link #cause}, with the same effects. */
  default boolean isSet() {
    return cause().isPresent();
  }

  /** Waits until the signal is set. Every end of the leadership ends the wait. */
  void await() throws InterruptedException;

  /** Waits up to {@code atMost} for the signal, and returns whether it is set. */
  boolean await(Duration atMost) throws InterruptedException;

  /**
   * Returns a stage that completes when the signal is set. It completes on one of the client's
   * threads, so dependent actions must not block.
   *
   * <p>If a leader's work returns or throws without a stop signal, or a shard's work throws, the
   * stage completes with {@link Cause#LOST} before the release, which waits up to 1 s for the
   * dependent actions. A shard with {@code onClose} gets {@link Cause#CLOSING} before that hook.
   *
   * <p>An action on an object that outlives the leadership can therefore stop the next one. For
   * example, {@code consumer::wakeup} after failed work makes that Kafka consumer's next poll
   * throw. If the work then returns, the replica leaves the election. Create such an object inside
   * the work, or return only if {@link #cause} is present.
   *
   * <p>After a lock or a job's run that ended by itself, only a call of {@link #cause} or {@link
   * #await} completes it, because an action could interrupt the thread's next request. Clean up in
   * a {@code finally} block there.
   *
   * <p>Each returned stage, and each stage or future derived from it, stays on the heap until the
   * signal is set. Call this once per leadership, not once per task or poll. In a loop, use {@link
   * #isSet} or {@link #await(Duration)}, which retain nothing.
   */
  CompletionStage<Cause> asStage();
}
