package dev.incumbent.jobs;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * How busy a replica and its database are: the slots for runs, and the latency of polls. Every wait
 * that ends in another campaign or poll is a multiple of that latency, so a slow database does not
 * cause more calls per run.
 *
 * <p>Threads: safe for use by any thread. Only the polling thread reports a latency.
 */
final class JobLoad {
  private static final Duration MIN_POLL_GAP = Duration.ofMillis(20);
  private static final Duration MIN_SHORT_RUN = Duration.ofMillis(100);

  /** Bounds the waits, so that every long run gets its standby. */
  private static final Duration MAX_LATENCY = Duration.ofMillis(250);

  /** About twice what a run of one statement takes, from its recorded start to its commit. */
  private static final int SHORT_RUN_ROUND_TRIPS = 20;

  private static final int CANCEL_CHECK_MILLIS = 100;

  private final Semaphore slots;
  private final long[] pollNanos = new long[3];
  private volatile long releasedNanos = System.nanoTime();
  private volatile long latencyNanos;

  JobLoad(int maxConcurrentRuns) {
    slots = new Semaphore(maxConcurrentRuns, true);
  }

  /** The latency is the fastest of the last three polls, so that one slow poll changes nothing. */
  void polledIn(long nanos) {
    System.arraycopy(pollNanos, 0, pollNanos, 1, pollNanos.length - 1);
    pollNanos[0] = Math.min(nanos, MAX_LATENCY.toNanos());
    latencyNanos = Arrays.stream(pollNanos).min().orElseThrow();
  }

  /** The shortest pause between two polls. */
  Duration pollGap() {
    return roundTrips(4, MIN_POLL_GAP);
  }

  /** A run that is younger than this gets no standby, which would cost more than the run. */
  Duration shortRun() {
    return roundTrips(SHORT_RUN_ROUND_TRIPS, MIN_SHORT_RUN);
  }

  /** How long a campaign, or the wait for a slot, may take before something is probably stuck. */
  Duration patience() {
    return shortRun().multipliedBy(2).plusMillis(800);
  }

  private Duration roundTrips(int count, Duration min) {
    return Duration.ofNanos(Math.max(min.toNanos(), count * latencyNanos));
  }

  int freeSlots() {
    return slots.availablePermits();
  }

  boolean tryAcquire() {
    return slots.tryAcquire();
  }

  /** Waits for a slot as long as other runs keep ending, each within {@link #patience}. */
  boolean acquire(BooleanSupplier cancelled) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!cancelled.getAsBoolean()) {
      if (slots.tryAcquire(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        return true;
      }
      long now = System.nanoTime();
      if (Math.min(now - startNanos, now - releasedNanos) > patience().toNanos()) {
        return false;
      }
    }
    return false;
  }

  void release() {
    releasedNanos = System.nanoTime();
    slots.release();
  }
}
