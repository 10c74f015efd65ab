package dev.incumbent.election;

import dev.incumbent.election.internal.Ranges;
import java.time.Duration;
import java.util.Objects;

/**
 * The schedule and thresholds of a candidate's health check. Immutable, and validated on
 * construction.
 *
 * <p>A candidate joins the election only after {@code healthyAfter} consecutive checks have passed.
 * After {@code unhealthyAfter} consecutive failures, it leaves the queue. If it is the leader, its
 * work is asked to stop, and the leadership is released with the reason {@code UNHEALTHY} once the
 * work has returned (S-5). The candidate rejoins after it has been healthy for the hold time
 * without a failed check.
 *
 * <p>A check that hangs fails once per period. A shard member runs one check for all its shards,
 * and resigns them when it is unhealthy.
 *
 * @param period the time between the starts of two checks; 100 ms to 1 h
 * @param timeout how long a check may take; from 1 ms up to the period
 * @param unhealthyAfter the number of consecutive failed checks; 1 to 100
 * @param healthyAfter the number of consecutive passed checks; 1 to 100
 * @param hold how long a recovered candidate waits before it rejoins; 0 to 1 day
 */
public record HealthConfig(
    HealthCheck check,
    Duration period,
    Duration timeout,
    int unhealthyAfter,
    int healthyAfter,
    Duration hold) {
  private static final Duration MIN_PERIOD = Duration.ofMillis(100);
  private static final Duration MAX_PERIOD = Duration.ofHours(1);
  private static final Duration MAX_HOLD = Duration.ofDays(1);
  private static final int MAX_THRESHOLD = 100;

  public HealthConfig {
    Objects.requireNonNull(check, "health check");
    Ranges.require("health check period", period, MIN_PERIOD, MAX_PERIOD);
    Ranges.require("health check timeout", timeout, Duration.ofMillis(1), period);
    Ranges.require("consecutive failed health checks", unhealthyAfter, 1, MAX_THRESHOLD);
    Ranges.require("consecutive passed health checks", healthyAfter, 1, MAX_THRESHOLD);
    Ranges.require("hold time", hold, Duration.ZERO, MAX_HOLD);
  }

  /**
   * Returns the defaults: a check every 5 s with a timeout of 2 s, unhealthy after 3 failures,
   * healthy after 2 passes, and a hold time of 30 s.
   */
  public static HealthConfig of(HealthCheck check) {
    return new HealthConfig(
        check, Duration.ofSeconds(5), Duration.ofSeconds(2), 3, 2, Duration.ofSeconds(30));
  }

  /** Returns a copy with the given period and timeout. */
  public HealthConfig every(Duration newPeriod, Duration newTimeout) {
    return new HealthConfig(check, newPeriod, newTimeout, unhealthyAfter, healthyAfter, hold);
  }

  /** Returns a copy with the given numbers of consecutive checks. */
  public HealthConfig thresholds(int newUnhealthyAfter, int newHealthyAfter) {
    return new HealthConfig(check, period, timeout, newUnhealthyAfter, newHealthyAfter, hold);
  }

  /** Returns a copy with the given hold time. */
  public HealthConfig hold(Duration newHold) {
    return new HealthConfig(check, period, timeout, unhealthyAfter, healthyAfter, newHold);
  }
}
