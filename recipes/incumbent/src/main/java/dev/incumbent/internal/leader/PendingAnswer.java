package dev.incumbent.internal.leader;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Holds calls back while this replica does not know yet whether it leads. All calls share one
 * deadline, so an unreachable coordinator delays the application only once.
 *
 * <p>Threads: thread-safe. No thread waits inside the monitor, where up to Java 23 a virtual thread
 * would pin its carrier.
 */
final class PendingAnswer {
  private final Duration limit;

  /** Replaced only when it is open, so that no waiting call misses an answer. */
  private volatile CountDownLatch answered = new CountDownLatch(1);

  private volatile long deadlineNanos;
  private boolean hasDeadline;

  PendingAnswer(Duration limit) {
    this.limit = limit;
  }

  /** Calls wait from now on, up to the limit. */
  synchronized void expect() {
    hasDeadline = true;
    deadlineNanos = System.nanoTime() + limit.toNanos();
    answered = isAnswered() ? new CountDownLatch(1) : answered;
  }

  synchronized void answer() {
    answered.countDown();
  }

  boolean isAnswered() {
    return answered.getCount() == 0;
  }

  /** Whether a call would wait now. Before the first {@link #expect}, this starts the limit. */
  synchronized boolean isAwaited() {
    if (!isAnswered() && !hasDeadline) {
      expect();
    }
    return !isAnswered() && deadlineNanos - System.nanoTime() > 0;
  }

  /** Returns with the answer, at the deadline, or when the thread is interrupted. */
  void await() {
    try {
      // The first check keeps a leader's calls out of the monitor.
      while (!isAnswered() && isAwaited()) {
        var _ = answered.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
