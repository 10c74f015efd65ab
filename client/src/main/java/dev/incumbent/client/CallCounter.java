package dev.incumbent.client;

/**
 * Counts the calls in progress under a leadership, so that it is released only after the last one
 * has returned (S-5).
 *
 * <p>Thread-safe. No user code runs under its lock.
 */
final class CallCounter {
  private int count;
  private boolean closed;

  /** Counts a new call, or returns false after {@link #close}. */
  synchronized boolean enter() {
    if (closed) {
      return false;
    }
    count++;
    return true;
  }

  /** A call has returned. */
  synchronized void exit() {
    count--;
    notifyAll();
  }

  /** Rejects further calls. */
  synchronized void close() {
    closed = true;
  }

  /** Whether no call is in progress. */
  synchronized boolean isIdle() {
    return count == 0;
  }

  /** Waits until all calls have returned. An interrupt does not end the wait, and is preserved. */
  void awaitNone() {
    boolean interrupted = false;
    synchronized (this) {
      while (count > 0) {
        try {
          wait();
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
