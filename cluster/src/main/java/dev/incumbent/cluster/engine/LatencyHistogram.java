package dev.incumbent.cluster.engine;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.ApiStatus;

/**
 * A cumulative histogram of durations, which a node reports among its counters as {@code
 * NAME.le.MICROS} for each bound, {@code NAME.count} and {@code NAME.sum.micros}.
 *
 * <p>Thread-safe.
 */
@ApiStatus.Internal
public final class LatencyHistogram {
  /** The name of the time from submitting an entry to applying it, on the Raft leader. */
  public static final String COMMIT = "commit.latency";

  /** The name of the time to write and sync a batch of log entries. */
  public static final String DISK_SYNC = "disk.sync.latency";

  /** The upper bounds of the buckets. */
  public static final List<Integer> BOUNDS_MICROS =
      List.of(
          1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
          2_500_000, 5_000_000);

  private final long[] buckets = new long[BOUNDS_MICROS.size()];
  private long count;
  private long sumMicros;

  LatencyHistogram() {}

  /** Records a duration, and returns it. */
  synchronized long record(long nanos) {
    long micros = TimeUnit.NANOSECONDS.toMicros(nanos);
    for (int i = buckets.length - 1; i >= 0 && micros <= BOUNDS_MICROS.get(i); i--) {
      buckets[i]++;
    }
    count++;
    sumMicros += micros;
    return nanos;
  }

  synchronized void addTo(Map<String, Long> counters, String name) {
    for (int i = 0; i < buckets.length; i++) {
      counters.put(name + ".le." + BOUNDS_MICROS.get(i), buckets[i]);
    }
    counters.put(name + ".count", count);
    counters.put(name + ".sum.micros", sumMicros);
  }
}
