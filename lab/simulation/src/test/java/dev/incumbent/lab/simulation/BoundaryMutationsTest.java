package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The simulation detects each mutation. A row gives the mutation, a seed known to detect it, the
 * number of seeds to search otherwise, and the invariant that must be violated.
 */
@Tag("long")
class BoundaryMutationsTest {
  @ParameterizedTest
  @CsvSource({
    "FENCE_WITHOUT_CHECK, 47, 100, I1",
    "STALE_LEADER_CONTINUES, 1, 300, S-3",
    "FENCE_CONFIRMS_ANOTHER_GRANT, 61, 1000, L-11",
    "COPIED_DIRECTORY_VOTES, 3, 300, I4",
    "CREDENTIALS_IGNORED, 19, 300, S-13",
    "RULE_1_IMMEDIATE_ACK, 62, 300, I7",
    "RULE_2_NO_NEW_TTL, 5, 100, I7",
    "RULE_3_ANY_TERM, 52, 300, I7",
    "RULE_4_LOSS_IGNORED, 3, 100, I9",
    "RULE_5_UNPROCESSED, 1, 100, I11",
    "DEADLINE_WITHOUT_MARGIN, 2, 100, I7",
    "STORE_IMMEDIATE_ACK, 100, 200, I7",
    "STORE_EARLY_EXPIRY, 119, 500, I7",
    "STORE_LOST_REPLY_AS_REJECTION, 32, 500, I4",
    "STORE_RELEASE_DELETES_RECORD, 9, 100, I4",
    "LOCK_SERVER_ID_IGNORED, 1905, 1500, L-1",
    "STORE_SERVER_ID_IGNORED, 263, 1500, I7",
    "STORE_VERSION_IGNORED, 1, 100, I4"
  })
  void detectsProtocolMutation(
      ProtocolMutation mutation, long knownSeed, long maxSeeds, String invariant) {
    assertDetected(mutation, knownSeed, maxSeeds, invariant);
  }

  @ParameterizedTest
  @CsvSource({
    "WITHOUT_CHECK, 26, 100, I1",
    "IMMEDIATE_ACK, 3, 100, I4",
    "WRITE_LOST, 3, 100, I4",
    "APPLIED_AGAIN, 123, 1000, I4",
    "STALE_READ_CALLED_LINEARIZABLE, 3, 100, I6",
    "STALE_READ_UNDERSTATES_AGE, 3, 100, I6",
    "UNKNOWN_AS_REJECTION, 396, 1000, I4"
  })
  void detectsKeyValueMutation(
      KeyValueMutation mutation, long knownSeed, long maxSeeds, String invariant) {
    assertDetected(mutation, knownSeed, maxSeeds, invariant);
  }

  private static void assertDetected(
      Mutation mutation, long knownSeed, long maxSeeds, String invariant) {
    SimRun violating = firstViolation(mutation, knownSeed, maxSeeds, invariant);

    assertThat(violating.lastLines()).isNotEmpty();
    SimRun shrunk = Shrinker.shrink(violating, mutation);
    assertThat(shrunk.violation()).isPresent();
    assertThat(shrunk.scenario().faults())
        .hasSizeLessThanOrEqualTo(violating.scenario().faults().size());
  }

  /** The first run that violates this invariant. The mutation may violate others as well. */
  private static SimRun firstViolation(
      Mutation mutation, long knownSeed, long maxSeeds, String invariant) {
    for (long seed : Seeds.from(knownSeed, maxSeeds)) {
      SimRun run = Simulation.run(SimScenario.of(seed), mutation, false);
      if (run.violation()
          .filter(it -> violates(invariant, String.valueOf(it.getMessage())))
          .isPresent()) {
        return run;
      }
    }
    throw new AssertionError(mutation + " violates no " + invariant + " in " + maxSeeds + " seeds");
  }

  private static boolean violates(String invariant, String violation) {
    return violation.startsWith(invariant + ":");
  }
}
