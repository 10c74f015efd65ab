package dev.incumbent.core.records.step;

import dev.incumbent.election.ElectionName;
import java.util.TreeMap;

/**
 * Remembers since when a renewal's timestamp from a clock that is ahead has stayed the same. By the
 * wall clock alone, its holder would seem alive until that time has come (L-6). Not thread-safe.
 */
final class FutureTimestamps {
  private static final int MAX_ELECTIONS = 65_536;

  private record Seen(long timestampMillis, long nanos) {}

  /** Each record's last timestamp, if it was in the future when first seen, and when that was. */
  private final TreeMap<ElectionName, Seen> seen = new TreeMap<>();

  /** The age of the renewal with this timestamp, at least the time since it was first seen. */
  long ageMillis(ElectionName election, long timestampMillis, long wallMillis, long nanos) {
    Seen first = seen.get(election);
    if (first != null && first.timestampMillis() == timestampMillis) {
      return Math.max(wallMillis - timestampMillis, (nanos - first.nanos()) / 1_000_000);
    }
    seen.remove(election);
    if (timestampMillis > wallMillis) {
      if (seen.size() == MAX_ELECTIONS) {
        seen.pollFirstEntry();
      }
      seen.put(election, new Seen(timestampMillis, nanos));
    }
    return wallMillis - timestampMillis;
  }
}
