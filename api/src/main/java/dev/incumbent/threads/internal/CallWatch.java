package dev.incumbent.threads.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * Ends one blocking call when it is overdue, for a client that has no asynchronous one. The calling
 * thread closes the watch when the call returns.
 */
public final class CallWatch implements AutoCloseable {
  /** Well below the smallest default margin, in which the work must return after an abort. */
  private static final long POLL_MILLIS = 25;

  private static final ScheduledExecutorService TIMER =
      Daemon.timer(task -> Daemon.thread("incumbent-call-watch", task));

  private final Runnable undo;
  private final Future<?> polling;
  private boolean isOpen = true;
  private volatile boolean hasAborted;

  private CallWatch(BooleanSupplier isOverdue, Runnable abort, Runnable undo) {
    this.undo = undo;
    Runnable poll = () -> poll(isOverdue, abort);
    polling = TIMER.scheduleWithFixedDelay(poll, POLL_MILLIS, POLL_MILLIS, MILLISECONDS);
  }

  /**
   * Starts a watch. Both arguments run on a shared thread, and must not block.
   *
   * @param abort runs at most once, and not after the watch has been closed
   */
  public static CallWatch aborting(BooleanSupplier isOverdue, Runnable abort) {
    return new CallWatch(isOverdue, abort, () -> {});
  }

  /**
   * Starts a watch that interrupts this thread, unless an interrupt is already pending. Closing it
   * clears the watch's interrupt, and with it one that arrived later.
   */
  public static CallWatch interrupting(BooleanSupplier isOverdue) {
    Thread caller = Thread.currentThread();
    BooleanSupplier isDue = () -> isOverdue.getAsBoolean() && !caller.isInterrupted();
    return new CallWatch(isDue, caller::interrupt, Thread::interrupted);
  }

  private void poll(BooleanSupplier isOverdue, Runnable abort) {
    if (isOverdue.getAsBoolean()) {
      synchronized (this) {
        if (isOpen && !hasAborted) {
          hasAborted = true;
          abort.run();
        }
      }
    }
  }

  /** Returns whether this watch has aborted the call. */
  public boolean hasAborted() {
    return hasAborted;
  }

  @Override
  public synchronized void close() {
    isOpen = false;
    polling.cancel(false);
    if (hasAborted) {
      undo.run();
    }
  }
}
