package dev.incumbent.lab.simulation.runtime;

import dev.incumbent.core.session.ClockReading;

/**
 * One machine's clocks: a monotonic clock with its own origin and rate, and a wall clock that can
 * jump. "Real" time is the scheduler's.
 */
public final class SimClock {
  private static final long MILLION = 1_000_000;
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private final Scheduler scheduler;
  private long origin;
  private long ppm;
  private long wallOffsetMillis;

  /**
   * @param ppm the clock's drift in parts per million; positive if it runs fast
   */
  public SimClock(Scheduler scheduler, long origin, long ppm, long wallOffsetMillis) {
    this.scheduler = scheduler;
    this.origin = origin;
    this.ppm = ppm;
    this.wallOffsetMillis = wallOffsetMillis;
  }

  public long nanos() {
    return origin + localElapsedNanos(scheduler.now());
  }

  private long localElapsedNanos(long realNanos) {
    return realNanos + realNanos / MILLION * ppm + realNanos % MILLION * ppm / MILLION;
  }

  /** The earliest real time at which the monotonic clock reads at least {@code nanos}. */
  public long realTimeAt(long nanos) {
    long elapsed = nanos - origin;
    long realNanos = elapsed - (long) ((double) elapsed * ppm / (MILLION + ppm));
    while (localElapsedNanos(realNanos) >= elapsed && realNanos > 0) {
      realNanos--;
    }
    while (localElapsedNanos(realNanos) < elapsed) {
      realNanos++;
    }
    return realNanos;
  }

  /** Changes the rate of both clocks from now on, without a jump. */
  public void setRate(long newPpm) {
    long before = localElapsedNanos(scheduler.now());
    ppm = newPpm;
    long after = localElapsedNanos(scheduler.now());
    origin += before - after;
    wallOffsetMillis += before / MILLION - after / MILLION;
  }

  public long wallMillis() {
    return EPOCH_MILLIS + wallOffsetMillis + localElapsedNanos(scheduler.now()) / MILLION;
  }

  public void shiftWallClock(long byMillis) {
    wallOffsetMillis += byMillis;
  }

  public ClockReading read() {
    return new ClockReading(nanos(), wallMillis());
  }
}
