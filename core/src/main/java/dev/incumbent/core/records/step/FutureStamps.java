package dev.incumbent.core.records.step;

import dev.incumbent.election.ElectionName;
import java.util.TreeMap;

/**
 * Remembers since when a renewal's timestamp from a clock that is ahead has stayed the same. By the
 * wall clock alone, its holder would seem alive until that time has come (L-6). Not thread-safe.
 */
final class FutureStamps {
  private static final int MAX_ELECTIONS = 65_536;

  private record Seen(long stampMillis, long nanos) {}

  private final TreeMap<ElectionName, Seen> seen = new TreeMap<>();

  /** The age of the renewal with this timestamp, at least the time since it was first seen. */
  long ageMillis(ElectionName election, long stampMillis, long wallMillis, long nanos) {
    Seen first = seen.get(election);
    if (first != null && first.stampMillis() == stampMillis) {
      return Math.max(wallMillis - stampMillis, (nanos - first.nanos()) / 1_000_000);
    }
    seen.remove(election);
    if (stampMillis > wallMillis) {
      if (seen.size() == MAX_ELECTIONS) {
        seen.pollFirstEntry();
      }
      seen.put(election, new Seen(stampMillis, nanos));
    }
    return wallMillis - stampMillis;
  }
}
