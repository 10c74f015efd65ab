package dev.incumbent.spring;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Holds calls back while this replica does not know yet whether it leads. All calls share one
 * deadline, so an unreachable coordinator delays the application only once.
 *
 * <p>Threads: thread-safe.
 */
final class PendingAnswer {
  /** No monitor: up to Java 23 a virtual thread that waits for one pins its carrier. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition changed = lock.newCondition();
  private final Duration limit;
  private volatile boolean answered;
  private boolean hasDeadline;
  private long deadlineNanos;

  PendingAnswer(Duration limit) {
    this.limit = limit;
  }

  /** Calls wait from now on, up to the limit. */
  void expect() {
    lock.lock();
    try {
      answered = false;
      hasDeadline = true;
      deadlineNanos = System.nanoTime() + limit.toNanos();
    } finally {
      lock.unlock();
    }
  }

  void answer() {
    lock.lock();
    try {
      answered = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isAnswered() {
    return answered;
  }

  /** Whether a call would wait now. */
  boolean isAwaited() {
    lock.lock();
    try {
      return !answered && deadlineNanos - System.nanoTime() > 0;
    } finally {
      lock.unlock();
    }
  }

  /** Returns with the answer, at the deadline, or when the thread is interrupted. */
  void await() {
    if (answered) {
      return;
    }
    lock.lock();
    try {
      if (!answered && !hasDeadline) {
        expect();
      }
      while (!answered && deadlineNanos - System.nanoTime() > 0) {
        var unused = changed.awaitNanos(deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }
}
