package dev.incumbent.lease;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/**
 * The timings of a client's lease, validated together, and the deadline arithmetic of S-2 and S-7.
 *
 * <p>{@code deadline = sentAt + ttl × (1 − ρ) − margin}, where {@code sentAt} is the client's
 * monotonic clock just before it sent the acknowledged renewal. Two more renewals must fit between
 * a lost one and the deadline, so {@code ttl × (1 − ρ) − margin ≥ 3 × renewal}.
 *
 * @param ttl the session's time to live; from 500 ms up to the cluster's maximum
 * @param renewal the interval between renewals
 * @param margin the time reserved for stopping before the lease can expire; from 0 to less than
 *     half the TTL
 * @param clockRateBound ρ, the maximum relative difference between the rates of two clocks; 0 to
 *     0.1
 */
public record LeaseTimings(Duration ttl, Duration renewal, Duration margin, double clockRateBound) {
  /** The minimum time to live. */
  public static final Duration MIN_TTL = Duration.ofMillis(500);

  /** The upper limit for a cluster's maximum time to live. */
  public static final Duration MAX_TTL = Duration.ofHours(1);

  /** The default bound on clock-rate differences, 1%. */
  public static final double DEFAULT_CLOCK_RATE_BOUND = 0.01;

  private static final Duration DEFAULT_TTL = Duration.ofSeconds(5);
  private static final Duration MIN_DEFAULT_MARGIN = Duration.ofMillis(100);
  private static final double MAX_CLOCK_RATE_BOUND = 0.1;

  public LeaseTimings {
    requireRange("ttl", ttl, MIN_TTL, MAX_TTL);
    if (margin.isNegative() || margin.multipliedBy(2).compareTo(ttl) >= 0) {
      throw new IllegalArgumentException(
          "margin "
              + text(margin)
              + " is out of range: expected at least 0 ms and less than half the ttl of "
              + text(ttl));
    }
    if (!(clockRateBound >= 0 && clockRateBound <= MAX_CLOCK_RATE_BOUND)) {
      throw new IllegalArgumentException(
          "clock-rate bound "
              + clockRateBound
              + " is out of range: expected 0 to "
              + MAX_CLOCK_RATE_BOUND);
    }
    requireRoom(ttl, renewal, margin, clockRateBound);
  }

  /** Returns the defaults: a TTL of 5 s, a renewal every second, a margin of 500 ms, and ρ = 1%. */
  public static LeaseTimings defaults() {
    return ofTtl(DEFAULT_TTL);
  }

  /**
   * Returns the defaults for a given TTL. The renewal interval is a fifth of the TTL. The margin is
   * a tenth of it, but at least 100 ms.
   */
  public static LeaseTimings ofTtl(Duration ttl) {
    requireRange("ttl", ttl, MIN_TTL, MAX_TTL);
    Duration tenth = ttl.dividedBy(10);
    Duration margin = tenth.compareTo(MIN_DEFAULT_MARGIN) < 0 ? MIN_DEFAULT_MARGIN : tenth;
    return new LeaseTimings(ttl, ttl.dividedBy(5), margin, DEFAULT_CLOCK_RATE_BOUND);
  }

  /** Returns a copy with the given renewal interval. */
  public LeaseTimings withRenewal(Duration newRenewal) {
    return new LeaseTimings(ttl, newRenewal, margin, clockRateBound);
  }

  /**
   * Returns the deadline that results from an acknowledged renewal sent at {@code sentAtNanos}, on
   * the same clock.
   */
  public long deadlineNanos(long sentAtNanos) {
    return sentAtNanos + validNanos(ttl, margin, clockRateBound);
  }

  /**
   * Checks that a grace period, the time between the stop signal and the kill, leaves room for two
   * renewals.
   *
   * @throws IllegalArgumentException if it does not; the message shows the calculation
   */
  public void requireGrace(Duration grace) {
    long left = validNanos(ttl, margin, clockRateBound) - grace.toNanos();
    if (grace.isNegative() || left < 2 * renewal.toNanos()) {
      String formula = formula(ttl, margin, clockRateBound);
      throw new IllegalArgumentException(
          "grace %s leaves no room for renewals: %s − grace %s = %s must be at least 2 × renewal %s"
              .formatted(text(grace), formula, text(grace), millis(left), text(renewal)));
    }
  }

  private static void requireRoom(Duration ttl, Duration renewal, Duration margin, double rho) {
    if (renewal.isNegative() || renewal.isZero()) {
      throw new IllegalArgumentException(
          "renewal " + text(renewal) + " is out of range: expected more than 0 ms");
    }
    long valid = validNanos(ttl, margin, rho);
    if (valid < 3 * renewal.toNanos()) {
      throw new IllegalArgumentException(
          "renewal "
              + text(renewal)
              + " leaves no room for two more attempts after a lost one: "
              + formula(ttl, margin, rho)
              + " = "
              + millis(valid)
              + " must be at least 3 × renewal "
              + text(renewal));
    }
  }

  private static long validNanos(Duration ttl, Duration margin, double rho) {
    return (long) Math.floor(ttl.toNanos() * (1 - rho)) - margin.toNanos();
  }

  private static String formula(Duration ttl, Duration margin, double rho) {
    return "ttl %s × (1 − %s) − margin %s".formatted(text(ttl), rho, text(margin));
  }

  private static void requireRange(String what, Duration value, Duration min, Duration max) {
    Objects.requireNonNull(value, what);
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          what
              + " "
              + text(value)
              + " is out of range: expected "
              + text(min)
              + " to "
              + text(max));
    }
  }

  private static String text(Duration value) {
    return value.toMillis() + " ms";
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%d ms", Math.floorDiv(nanos, 1_000_000L));
  }
}
