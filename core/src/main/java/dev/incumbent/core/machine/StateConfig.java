package dev.incumbent.core.machine;

import dev.incumbent.election.internal.Ranges;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;

/**
 * The settings that must be the same on every node, because the state depends on them. Immutable,
 * and validated on construction.
 *
 * @param historyKept how many ended leaderships are kept per election; 0 to 1,000, default 16
 * @param maxTtl the maximum time to live of a session; 500 ms to 1 h, default 60 s
 * @param bounds the limits on the size of the state
 */
public record StateConfig(int historyKept, Duration maxTtl, Bounds bounds) {
  /** The maximum number of ended leaderships that can be kept per election. */
  public static final int MAX_HISTORY_KEPT = 1_000;

  private static final int DEFAULT_HISTORY_KEPT = 16;
  private static final Duration DEFAULT_MAX_TTL = Duration.ofSeconds(60);

  public StateConfig {
    Ranges.require("history kept", historyKept, 0, MAX_HISTORY_KEPT);
    Ranges.require(
        "maximum ttl in ms",
        maxTtl.toMillis(),
        LeaseTimings.MIN_TTL.toMillis(),
        LeaseTimings.MAX_TTL.toMillis());
  }

  /** The defaults of the specification. */
  public static StateConfig defaults() {
    return new StateConfig(DEFAULT_HISTORY_KEPT, DEFAULT_MAX_TTL, Bounds.defaults());
  }

  /** Returns a copy that keeps this many ended leaderships. */
  public StateConfig withHistoryKept(int number) {
    return new StateConfig(number, maxTtl, bounds);
  }

  /** Returns a copy with this maximum TTL. */
  public StateConfig withMaxTtl(Duration longest) {
    return new StateConfig(historyKept, longest, bounds);
  }

  /** Returns a copy with these limits. */
  public StateConfig withBounds(Bounds other) {
    return new StateConfig(historyKept, maxTtl, other);
  }

  /**
   * The size limits. An operation that would exceed one is {@code REJECTED}.
   *
   * @param sessions the sessions open at one time
   * @param elections the elections that have ever had a candidate, which are kept for their tokens
   * @param candidates the candidates in one election, including the holder
   * @param keys the keys in the key-value store
   * @param storedBytes the total size of the values in the key-value store
   * @param unacknowledged the replies kept for one session
   */
  public record Bounds(
      int sessions, int elections, int candidates, int keys, long storedBytes, int unacknowledged) {
    public Bounds {
      Ranges.require("session limit", sessions, 1, Integer.MAX_VALUE);
      Ranges.require("election limit", elections, 1, Integer.MAX_VALUE);
      Ranges.require("candidate limit", candidates, 1, Integer.MAX_VALUE);
      Ranges.require("key limit", keys, 0, Integer.MAX_VALUE);
      Ranges.require("limit on stored bytes", storedBytes, 0, Long.MAX_VALUE);
      Ranges.require("limit on unacknowledged replies", unacknowledged, 1, Integer.MAX_VALUE);
    }

    /** The defaults of the specification. */
    public static Bounds defaults() {
      return new Bounds(100_000, 2_000_000, 1_000, 100_000, 256L << 20, 1_024);
    }
  }
}
