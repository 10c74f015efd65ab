package dev.incumbent.lab.simulation.churn;

import dev.incumbent.lab.simulation.churn.Swarm.Feature;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.EnumSet;
import java.util.Set;

/**
 * Makes related features likely together. Independent choices would combine five rare ones only
 * once in many thousand seeds. A theme changes probabilities, and never orders any events.
 */
enum Theme {
  /** Every feature has its usual probability. */
  ANY,
  /** Few faults except rollbacks, which some processes learn of only by their queries. */
  QUERIES_AND_ROLLBACKS,
  /** Few faults except rollbacks, which undo pauses and completed runs. */
  OPERATORS_AND_ROLLBACKS,
  /** Rollbacks of a store whose reads can show the history that they have discarded. */
  STALE_READS_AND_ROLLBACKS,
  /** Leaders that stay idle for long enough to share their renewals, and rollbacks. */
  IDLE_LEADERS;

  private static final int PERCENT_WITH_A_THEME = 36;
  private static final int PERCENT_IF_FAVOURED = 85;

  /** What ends leaderships or writes to their records. */
  private static final Set<Feature> BUSY =
      EnumSet.of(
          Feature.CLOSE,
          Feature.CLOSE_WHILE_SENDING,
          Feature.SHORT_WORK,
          Feature.SEVERAL_NAMES,
          Feature.MAX_TENURE,
          Feature.HEALTH_CHECK,
          Feature.METADATA,
          Feature.HAND_OVER,
          Feature.REVOKE,
          Feature.PAUSE,
          Feature.CLOSE_CLIENT,
          Feature.FAULT_AFTER_REQUEST);

  static Theme of(long seed) {
    SeededRandom random = SeededRandom.of(seed, "theme");
    return random.chance(PERCENT_WITH_A_THEME)
        ? values()[1 + random.index(values().length - 1)]
        : ANY;
  }

  /** The percentage of this theme's seeds that have the feature. */
  int percent(Feature feature, int usual) {
    if (favoured().contains(feature)) {
      return PERCENT_IF_FAVOURED;
    }
    boolean isCalm = this == QUERIES_AND_ROLLBACKS || this == IDLE_LEADERS;
    return isCalm && BUSY.contains(feature) ? usual / (this == IDLE_LEADERS ? 8 : 3) : usual;
  }

  private Set<Feature> favoured() {
    return switch (this) {
      case ANY -> Set.of();
      case QUERIES_AND_ROLLBACKS ->
          Set.of(Feature.ROLLBACKS, Feature.BYSTANDER, Feature.MIXED_TTLS);
      case OPERATORS_AND_ROLLBACKS ->
          Set.of(Feature.ROLLBACKS, Feature.BYSTANDER, Feature.PAUSE, Feature.RECORD_RUN);
      case STALE_READS_AND_ROLLBACKS ->
          Set.of(Feature.ROLLBACKS, Feature.STALE_READS, Feature.UNSTABLE_AFTER_ROLLBACK);
      case IDLE_LEADERS -> Set.of(Feature.ROLLBACKS, Feature.BYSTANDER, Feature.SHARED_RENEWALS);
    };
  }

  int percentOnAStore() {
    return switch (this) {
      case ANY -> 45;
      case QUERIES_AND_ROLLBACKS -> 75;
      default -> 100;
    };
  }

  /** The most faults in a schedule, besides those of {@link Feature#ROLLBACKS}. */
  int maxFaults() {
    return this == ANY ? 10 : 3;
  }
}
