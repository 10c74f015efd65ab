package dev.incumbent.fencing.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * How long one fenced write waits, with all of its repeats: for the fence's timeout, but only while
 * the lease is valid. The lease is read during the wait, because renewals extend it.
 *
 * <p>Safety does not depend on this limit. The store's check rejects a write that arrives after the
 * next claim (S-3), so a request that is abandoned has an unknown outcome. Thread-safe.
 */
public final class WriteDeadline {
  /** A lease can also end before its deadline, as when the leader is deposed. */
  private static final long POLL_NANOS = MILLISECONDS.toNanos(100);

  private static final ScheduledExecutorService TIMER =
      Daemon.timer(task -> Daemon.thread("incumbent-write-deadline", task));

  private final long startNanos = System.nanoTime();
  private final Duration timeout;
  private final Supplier<Duration> lease;

  /**
   * Starts the timeout.
   *
   * @param lease the lease's remaining time, or zero once it has ended
   */
  public WriteDeadline(Duration timeout, Supplier<Duration> lease) {
    this.timeout = timeout;
    this.lease = lease;
  }

  /** Starts a timeout for a request that belongs to no lease. */
  public static WriteDeadline after(Duration timeout) {
    return new WriteDeadline(timeout, () -> timeout);
  }

  /** Starts a deadline for a write whose client enforces the timeout itself. */
  public static WriteDeadline ofLease(Supplier<Duration> lease) {
    return new WriteDeadline(ChronoUnit.FOREVER.getDuration(), lease);
  }

  /** Returns what is left of the timeout, at least 1 ms. Give this limit to each request. */
  public Duration timeoutLeft() {
    return Duration.ofMillis(Math.max(1, NANOSECONDS.toMillis(timeoutLeftNanos())));
  }

  /** Returns whether the timeout or the lease has ended, after which nothing may be sent. */
  public boolean hasPassed() {
    return nextWaitNanos() <= 0;
  }

  /**
   * Waits for a reply. One that has arrived is returned even after the deadline. The caller cancels
   * a request that it abandons.
   *
   * @throws TimeoutException if the timeout or the lease ended first; its message says which
   */
  public <T> T await(Future<T> reply)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      long waitNanos = nextWaitNanos();
      try {
        return reply.get(Math.max(0, waitNanos), NANOSECONDS);
      } catch (TimeoutException e) {
        if (waitNanos <= 0) {
          throw new TimeoutException(
              timeoutLeftNanos() > 0
                  ? "the lease ended before the reply arrived"
                  : "no reply arrived within " + timeout.toMillis() + " ms");
        }
      }
    }
  }

  /**
   * Ends a blocking call at the deadline, for a client that has no asynchronous one.
   *
   * @param abort runs at most once, on a shared thread, and not after the watch has been closed. It
   *     must not block
   */
  public Watch watch(Runnable abort) {
    return new Watch(abort, () -> {});
  }

  /** Like {@link #watch}, by interrupting this thread. Closing the watch clears that interrupt. */
  public Watch watchByInterrupt() {
    return new Watch(Thread.currentThread()::interrupt, Thread::interrupted);
  }

  /** Watches one blocking call. The calling thread closes it when the call returns. */
  public final class Watch implements AutoCloseable {
    private final Runnable undo;
    private final Future<?> polling;
    private boolean isOpen = true;
    private volatile boolean hasAborted;

    private Watch(Runnable abort, Runnable undo) {
      this.undo = undo;
      polling =
          TIMER.scheduleWithFixedDelay(() -> poll(abort), POLL_NANOS, POLL_NANOS, NANOSECONDS);
    }

    private void poll(Runnable abort) {
      if (hasPassed()) {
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

  private long nextWaitNanos() {
    return Math.min(POLL_NANOS, Math.min(timeoutLeftNanos(), NANOSECONDS.convert(lease.get())));
  }

  private long timeoutLeftNanos() {
    return NANOSECONDS.convert(timeout) - (System.nanoTime() - startNanos);
  }
}
