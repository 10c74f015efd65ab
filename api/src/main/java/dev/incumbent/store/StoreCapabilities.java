package dev.incumbent.store;

import java.time.Duration;

/**
 * The capabilities of a compare-and-set store.
 *
 * @param pushes whether the store sends change notifications; otherwise changes are found only by
 *     polling
 * @param pollEvery how often each waiting client reads the record. With notifications, polling only
 *     catches missed ones, and 1 s is typical. Without them, 100 ms is typical
 * @param smallestLease the minimum time to live that the store can sustain. A leader writes five
 *     times per TTL, and a call times out after a quarter of it, which must comfortably exceed the
 *     slowest normal write. 1 s is typical for a local disk
 * @param largestBodyBytes the maximum size of a {@link StoredRecord#body}, from {@value
 *     #LEAST_BODY_BYTES} to {@value #DEFAULT_BODY_BYTES}. An election's history is shortened to fit
 * @param staleReads whether a read may return an outdated record. If so, the protocol never decides
 *     from a read alone, and reports no view as linearizable
 */
public record StoreCapabilities(
    boolean pushes,
    Duration pollEvery,
    Duration smallestLease,
    int largestBodyBytes,
    boolean staleReads) {
  /** The default maximum size of a body. */
  public static final int DEFAULT_BODY_BYTES = 1 << 20;

  /**
   * The body size that every store must support: enough for an election with a few candidates and
   * its latest writes.
   */
  public static final int LEAST_BODY_BYTES = 1 << 16;

  public StoreCapabilities {
    if (largestBodyBytes < LEAST_BODY_BYTES || largestBodyBytes > DEFAULT_BODY_BYTES) {
      throw new IllegalArgumentException(
          "maximum body size "
              + largestBodyBytes
              + " bytes is out of range: expected "
              + LEAST_BODY_BYTES
              + " to "
              + DEFAULT_BODY_BYTES);
    }
  }

  /**
   * Creates the capabilities of a store that accepts bodies of {@value #DEFAULT_BODY_BYTES} bytes
   * and has no stale reads.
   */
  public StoreCapabilities(boolean pushes, Duration pollEvery, Duration smallestLease) {
    this(pushes, pollEvery, smallestLease, DEFAULT_BODY_BYTES, false);
  }
}
