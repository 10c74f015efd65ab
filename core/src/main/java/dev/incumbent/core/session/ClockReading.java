package dev.incumbent.core.session;

/**
 * A simultaneous reading of the machine's two clocks.
 *
 * <p>The host reads both within a few milliseconds of each other. S-7 measures the difference in
 * how far they advance.
 *
 * @param nanos the monotonic clock; compared by subtraction
 * @param wallMillis the wall clock, in milliseconds since 1970-01-01T00:00Z
 */
public record ClockReading(long nanos, long wallMillis) {
  /** Nanoseconds since an earlier reading of the same monotonic clock. */
  public long nanosSince(ClockReading earlier) {
    return nanos - earlier.nanos;
  }

  /** By how much the wall clock gained on the monotonic one since an earlier reading. */
  public long wallGainMillisSince(ClockReading earlier) {
    return wallMillis - earlier.wallMillis - nanosSince(earlier) / 1_000_000;
  }
}
