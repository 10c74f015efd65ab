package dev.incumbent.spring.internal.locks;

import dev.incumbent.election.internal.LockNames;
import dev.incumbent.locks.LockListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts this replica's calls of each lock group and named lock, for Actuator. Thread-safe. */
public final class LockCounts implements LockListener {
  private static final Map<String, Long> NONE =
      Map.of(
          "held", 0L,
          "acquired", 0L,
          "timeouts", 0L,
          "expired", 0L,
          "longestWaitMillis", 0L,
          "longestHoldMillis", 0L);

  private final Map<String, Map<String, Long>> byName = new TreeMap<>();
  private final Map<Hold, Long> startNanos = new HashMap<>();

  private record Hold(String name, Thread thread) {}

  @Override
  public synchronized void acquired(String name, Duration waited) {
    startNanos.putIfAbsent(new Hold(name, Thread.currentThread()), System.nanoTime());
    of(name).merge("held", 1L, Long::sum);
    of(name).merge("acquired", 1L, Long::sum);
    of(name).merge("longestWaitMillis", waited.toMillis(), Math::max);
  }

  @Override
  public synchronized void timedOut(String name, Duration waited) {
    of(name).merge("timeouts", 1L, Long::sum);
  }

  @Override
  public synchronized void released(String name, Duration held, boolean expired) {
    startNanos.remove(new Hold(name, Thread.currentThread()));
    of(name).merge("held", -1L, Long::sum);
    of(name).merge("expired", expired ? 1L : 0L, Long::sum);
    of(name).merge("longestHoldMillis", held.toMillis(), Math::max);
  }

  /** The counts of a name beyond the limit are discarded. */
  private Map<String, Long> of(String name) {
    return byName.size() < LockNames.MAX_REPORTED_NAMES || byName.containsKey(name)
        ? byName.computeIfAbsent(name, _ -> new TreeMap<>(NONE))
        : new HashMap<>();
  }

  /** Adds the entry {@code locks}, once a lock has been used. */
  public synchronized void addTo(Map<String, Object> details) {
    for (var hold : startNanos.entrySet()) {
      long millis = (System.nanoTime() - hold.getValue()) / 1_000_000;
      of(hold.getKey().name()).merge("longestHoldMillis", millis, Math::max);
    }
    Map<String, Object> copy = new TreeMap<>();
    byName.forEach((name, counts) -> copy.put(name, new TreeMap<>(counts)));
    if (!copy.isEmpty()) {
      details.put("locks", copy);
    }
  }
}
