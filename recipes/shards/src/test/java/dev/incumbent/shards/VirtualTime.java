package dev.incumbent.shards;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The simulation's true time, its pending events, and its only source of randomness. */
final class VirtualTime {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  private record Event(long atNanos, long number, Runnable task) {}

  final Random random;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
  private long nowNanos;
  private long scheduled;
  private AssertionError violation;

  VirtualTime(long seed) {
    // The first values of neighbouring seeds are correlated.
    random = new Random(seed * 0x9E3779B97F4A7C15L);
  }

  long now() {
    return nowNanos;
  }

  long upTo(long nanos) {
    return 1 + random.nextLong(nanos);
  }

  void later(long nanos, Runnable task) {
    events.add(new Event(nowNanos + nanos, scheduled++, task));
  }

  /** Fails the run after the current event, so that the code under test cannot swallow it. */
  void check(boolean holds, String rule) {
    if (!holds && violation == null) {
      violation = new AssertionError(rule);
    }
  }

  void pass(long nanos) {
    passUntil(nanos, () -> false);
  }

  /** Returns whether the condition held within the limit. It is tested every 100 ms. */
  boolean passUntil(long limitNanos, BooleanSupplier condition) {
    long endNanos = nowNanos + limitNanos;
    while (!condition.getAsBoolean()) {
      if (nowNanos >= endNanos) {
        return false;
      }
      long nextNanos = Math.min(endNanos, nowNanos + 100 * MILLI);
      while (!events.isEmpty() && events.peek().atNanos() <= nextNanos) {
        Event event = events.remove();
        nowNanos = Math.max(nowNanos + 1, event.atNanos());
        event.task().run();
        if (violation != null) {
          throw violation;
        }
      }
      nowNanos = Math.max(nowNanos, nextNanos);
    }
    return true;
  }
}
