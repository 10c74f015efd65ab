package dev.incumbent.lab.simulation.churn;

import dev.incumbent.lab.simulation.churn.Swarm.Feature;
import dev.incumbent.lab.simulation.fault.SimFault.Kind;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Makes related features likely together. Independent choices would combine five rare ones only
 * once in many thousand seeds. A theme changes probabilities, and never orders any events.
 */
enum Theme {
  /** Every feature has its usual probability. */
  ANY,
  /** Long leaderships, and rollbacks that some processes learn of only by their queries. */
  QUERIES_AND_ROLLBACKS,
  /** Rollbacks that undo pauses and completed runs. */
  OPERATORS_AND_ROLLBACKS,
  /** Rollbacks of a store whose reads can show the history that they have discarded. */
  STALE_READS_AND_ROLLBACKS,
  /** Queries of a store whose reads can be stale, and whose writes often fail. */
  STALE_QUERIES,
  /** Leaders that stay idle for long enough to share their renewals, and rollbacks. */
  IDLE_LEADERS,
  /** A cluster that is restored twice, or whose node starts on an empty directory. */
  LOST_DIRECTORIES;

  private static final int PERCENT_WITH_A_THEME = 48;
  private static final int PERCENT_IF_FAVOURED = 93;

  /** What ends leaderships, or writes or follows their records. */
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
          Feature.OBSERVER,
          Feature.CLOSE_CLIENT,
          Feature.FAULT_AFTER_REQUEST);

  /** What makes a process forget or doubt what it has read. */
  private static final Set<Feature> UNSETTLING =
      EnumSet.of(
          Feature.STALE_READS, Feature.UNSTABLE_AFTER_ROLLBACK, Feature.RESTART_AFTER_ROLLBACK);

  /** What ends shared renewals, or delays their start. */
  private static final Set<Feature> ENDS_CHAINS =
      EnumSet.of(Feature.CUT_OFF_AFTER_ROLLBACK, Feature.MIXED_TTLS);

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
    return avoids(feature) ? usual / 10 : usual;
  }

  private boolean avoids(Feature feature) {
    return switch (this) {
      case QUERIES_AND_ROLLBACKS -> BUSY.contains(feature) || UNSETTLING.contains(feature);
      case IDLE_LEADERS ->
          BUSY.contains(feature) || UNSETTLING.contains(feature) || ENDS_CHAINS.contains(feature);
      case OPERATORS_AND_ROLLBACKS -> UNSETTLING.contains(feature) || feature == Feature.QUERY;
      case STALE_QUERIES -> feature == Feature.SHORT_WORK || feature == Feature.SHARED_RENEWALS;
      default -> false;
    };
  }

  private Set<Feature> favoured() {
    return switch (this) {
      case ANY -> Set.of();
      case QUERIES_AND_ROLLBACKS ->
          Set.of(
              Feature.ROLLBACKS,
              Feature.BYSTANDER,
              Feature.QUERY,
              Feature.MIXED_TTLS,
              Feature.CUT_OFF_AFTER_ROLLBACK);
      case OPERATORS_AND_ROLLBACKS ->
          Set.of(
              Feature.ROLLBACKS,
              Feature.BYSTANDER,
              Feature.PAUSE,
              Feature.RECORD_RUN,
              Feature.OBSERVER,
              Feature.CUT_OFF_AFTER_ROLLBACK);
      case STALE_READS_AND_ROLLBACKS ->
          Set.of(
              Feature.ROLLBACKS,
              Feature.STALE_READS,
              Feature.SHORT_WORK,
              Feature.UNSTABLE_AFTER_ROLLBACK,
              Feature.RESTART_AFTER_ROLLBACK,
              Feature.CUT_OFF_AFTER_ROLLBACK);
      case STALE_QUERIES ->
          Set.of(
              Feature.STALE_READS,
              Feature.QUERY,
              Feature.OBSERVER,
              Feature.ONLY_IF_VACANT,
              Feature.FLAKY_WRITES);
      case IDLE_LEADERS ->
          Set.of(
              Feature.ROLLBACKS,
              Feature.BYSTANDER,
              Feature.QUERY,
              Feature.SHARED_RENEWALS,
              Feature.SILENT_AFTER_ROLLBACK);
      case LOST_DIRECTORIES ->
          Set.of(Feature.ROLLBACKS, Feature.STRAY_NODE, Feature.BYSTANDER, Feature.QUERY);
    };
  }

  /** The rollbacks of a store. Few but a deletion undo the grant of a long leadership. */
  List<Kind> storeRollbacks() {
    Kind likeliest =
        this == QUERIES_AND_ROLLBACKS || this == IDLE_LEADERS
            ? Kind.RECORD_DELETED
            : Kind.RECORDS_RESTORED;
    return List.of(
        Kind.RECORD_DELETED,
        Kind.RECORDS_RESTORED,
        Kind.RECORDS_FAILOVER,
        likeliest,
        likeliest,
        likeliest);
  }

  int percentOnAStore() {
    return switch (this) {
      case ANY -> 45;
      case LOST_DIRECTORIES -> 0;
      default -> 100;
    };
  }

  /** The most faults in a schedule, besides those of {@link Feature#ROLLBACKS}. */
  int maxFaults() {
    return this == ANY ? 10 : 2;
  }
}
