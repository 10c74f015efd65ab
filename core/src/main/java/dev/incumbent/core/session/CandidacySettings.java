package dev.incumbent.core.session;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The immutable settings of one candidacy.
 *
 * @param drainNanos how long the work may continue after the stop signal; empty for the default
 * @param againAfterLoss whether it rejoins the election after losing a leadership
 * @param fencingNanos the total time allowed for its fencing actions, per predecessor
 * @param maxTenureNanos how long its work may lead before it hands over; empty for no limit
 * @param health its health check schedule; if empty, it always counts as healthy
 * @param preference when it requests the leadership from a holder of lower priority; empty for
 *     never
 */
public record CandidacySettings(
    OptionalLong drainNanos,
    boolean againAfterLoss,
    long fencingNanos,
    OptionalLong maxTenureNanos,
    Optional<HealthSettings> health,
    Optional<PreferenceSettings> preference) {

  /** Nothing is asked for, but that it campaigns again after a loss. */
  public static CandidacySettings defaults() {
    return of(OptionalLong.empty(), true);
  }

  /** Only the drain bound and what happens after a loss are said. */
  public static CandidacySettings of(OptionalLong drainNanos, boolean againAfterLoss) {
    return new CandidacySettings(
        drainNanos, againAfterLoss, 0, OptionalLong.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * When a candidate is checked, and when it counts as unhealthy: immutable.
   *
   * @param periodNanos between the beginnings of two checks
   * @param timeoutNanos how long a check may take, at most the period
   * @param unhealthyAfter so many failed checks in a row make a healthy candidate unhealthy
   * @param healthyAfter so many passed checks in a row make it healthy
   * @param holdNanos how long one that was unhealthy has to be healthy without a failed check
   *     before it stands again
   */
  public record HealthSettings(
      long periodNanos, long timeoutNanos, int unhealthyAfter, int healthyAfter, long holdNanos) {}

  /**
   * When a candidate asks a holder of lower priority to hand over to it: immutable.
   *
   * @param afterNanos how long it has to have stood without a break
   * @param intervalNanos how long it has to have seen the same leadership hold
   */
  public record PreferenceSettings(long afterNanos, long intervalNanos) {}
}
