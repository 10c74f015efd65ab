package dev.incumbent.jobs.internal.polling;

import java.time.Duration;
import java.util.Arrays;

/**
 * How busy the database is, by the latency of polls. Every wait that ends in another campaign or
 * poll is a multiple of that latency, so a slow database does not cause more calls per run.
 *
 * <p>Threads: safe for use by any thread. Only the polling thread reports a latency.
 */
public final class JobLoad {
  private static final Duration MIN_POLL_GAP = Duration.ofMillis(20);
  private static final Duration MIN_SHORT_RUN = Duration.ofMillis(100);

  /** Bounds the waits, so that every long run gets its standby. */
  private static final Duration MAX_LATENCY = Duration.ofMillis(250);

  /** About twice what a run of one statement takes, from its recorded start to its commit. */
  private static final int SHORT_RUN_ROUND_TRIPS = 20;

  private final long[] pollNanos = new long[3];
  private volatile long latencyNanos;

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
}
