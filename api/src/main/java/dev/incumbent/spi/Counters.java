package dev.incumbent.spi;

/**
 * Receives Incumbent's metrics. Implement it to connect a metrics library.
 *
 * <p>Names are lower case and separated by dots, such as {@code grants}, {@code ends.expired},
 * {@code renewals.acknowledged}, {@code writes.stale.refused} and {@code queue.proposals}. Names
 * are added but never removed.
 *
 * <p>Implementations are thread-safe and never block.
 */
public interface Counters {
  /** Increments a monotonic counter. */
  void add(String name, long amount);

  /** Sets a gauge, such as the depth of a queue. */
  void set(String name, long value);
}
