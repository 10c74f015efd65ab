package dev.incumbent.agent;

import dev.incumbent.time.MonotonicClock;
import java.util.concurrent.TimeUnit;

/**
 * Detects that the agent or its host is too busy for a worker's silence to mean that it has died
 * . Dropping workers then would add to the load, because each registers again, and its job is
 * unscheduled and scheduled.
 *
 * <p>A client polls again as soon as it has a reply, so the time until that poll is handled
 * includes the queues of both processes. A dead application sends no late polls, and a blocked one
 * with a few jobs sends too few.
 *
 * <p>Thread-safe. Only a late poll takes its lock.
 */
final class Overload {
  /** How long an overload lasts after its latest sign. */
  static final long DURATION_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Well below {@link RemoteCandidacy#FETCH_NANOS}, which a growing delay reaches first. */
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  static final int LATE_POLLS = 50;
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MonotonicClock clock;
  private final long stallNanos;
  private volatile long sweptNanos;
  private volatile long endNanos;
  private long windowStartNanos;
  private int latePolls;

  /**
   * @param stallNanos the gap between two sweeps that shows that the agent itself was stalled
   */
  Overload(MonotonicClock clock, long stallNanos) {
    this.clock = clock;
    this.stallNanos = stallNanos;
    sweptNanos = clock.nanos();
    endNanos = sweptNanos;
    windowStartNanos = sweptNanos;
  }

  /** Notes how long after the previous reply was due a poll is handled. */
  void polled(long delayNanos) {
    if (delayNanos >= LATE_NANOS) {
      countLatePoll();
    }
  }

  private synchronized void countLatePoll() {
    long nowNanos = clock.nanos();
    if (nowNanos - windowStartNanos > WINDOW_NANOS) {
      windowStartNanos = nowNanos;
      latePolls = 0;
    }
    if (++latePolls >= LATE_POLLS) {
      endNanos = nowNanos + DURATION_NANOS;
    }
  }

  /** Notes that the agent's timer is running. */
  void swept() {
    long nowNanos = clock.nanos();
    if (nowNanos - sweptNanos > stallNanos) {
      endNanos = nowNanos + DURATION_NANOS;
    }
    sweptNanos = nowNanos;
  }

  /** After a stall, it is true even for a thread that runs before the timer does. */
  boolean isActive() {
    long nowNanos = clock.nanos();
    return nowNanos - sweptNanos > stallNanos || endNanos - nowNanos > 0;
  }
}
