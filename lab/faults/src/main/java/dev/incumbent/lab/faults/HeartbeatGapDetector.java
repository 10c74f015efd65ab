package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects gaps in the periodic reports of processes and nodes.
 *
 * <p>Not thread-safe.
 */
final class HeartbeatGapDetector {
  /** Every sender reports at least every 200 ms, so an interval this long is a gap. */
  private static final long MIN_GAP_NANOS = 300_000_000L;

  private final Map<String, Long> lastHeartbeatNanos = new TreeMap<>();

  /** Records a heartbeat, and returns the gap before it if there was one. */
  Optional<HistoryEvent.Silent> receive(String sender, long now) {
    Long before = lastHeartbeatNanos.put(sender, now);
    return before == null || now - before < MIN_GAP_NANOS
        ? Optional.empty()
        : Optional.of(new HistoryEvent.Silent(sender, before, now));
  }
}
