package dev.incumbent.threads.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * How long one fenced write waits, with all of its repeats: for the fence's timeout, but only while
 * the lease is valid. The lease is read during the wait, because renewals extend it. If it is a
 * leadership's own, which also maps the time waited to the time that a drain bound leaves, the wait
 * also ends shortly before the drain bound. Create one deadline per write, because a later one is
 * given some of the time that the first one leaves.
 *
 * <p>Safety does not depend on this limit. The store's check rejects a write that arrives after the
 * next claim (S-3), so a request that is abandoned has an unknown outcome. Thread-safe.
 */
public final class WriteDeadline {
  /** A lease can also end before its deadline, as when the leader is deposed. */
  private static final long POLL_NANOS = MILLISECONDS.toNanos(100);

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

  /** Returns whether the wait has ended, after which nothing may be sent. */
  public boolean hasPassed() {
    return nextWaitNanos() <= 0;
  }

  /**
   * Waits for a reply. One that has arrived is returned even after the deadline. The caller cancels
   * a request that it abandons.
   *
   * @throws TimeoutException if the wait ended first; its message says why
   */
  public <T> T await(Future<T> reply)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      long waitNanos = nextWaitNanos();
      try {
        return reply.get(Math.max(0, waitNanos), NANOSECONDS);
      } catch (TimeoutException _) {
        if (waitNanos <= 0) {
          throw new TimeoutException(reason());
        }
      }
    }
  }

  /** Says why the wait has ended. */
  public String reason() {
    if (timeoutLeftNanos() <= 0) {
      return "no reply arrived within " + timeout.toMillis() + " ms";
    }
    return lease.get().toMillis() > 0 && drainLeftNanos() <= 0
        ? "no reply arrived in time for the work to stop within its drain bound"
        : "the lease ended before the reply arrived";
  }

  /** Returns the time that a drain bound leaves to this write, or {@link Long#MAX_VALUE}. */
  public long drainLeftNanos() {
    return lease instanceof LongUnaryOperator drain
        ? drain.applyAsLong(System.nanoTime() - startNanos)
        : Long.MAX_VALUE;
  }

  private long nextWaitNanos() {
    long leaseNanos = Math.min(NANOSECONDS.convert(lease.get()), drainLeftNanos());
    return Math.min(POLL_NANOS, Math.min(timeoutLeftNanos(), leaseNanos));
  }

  private long timeoutLeftNanos() {
    return NANOSECONDS.convert(timeout) - (System.nanoTime() - startNanos);
  }
}
