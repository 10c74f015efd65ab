package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
  private static final long FROM = Long.getLong("seeds.from", 1);
  private static final long SEEDS = 1_000;
  private static final long FIRST_SEEDS = 25;

  @Test
  void violatesNothingInTheFirstSeeds() {
    assertNoViolationIn(FIRST_SEEDS);
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void violatesNothingInAThousandSeedsThatExerciseEverything() {
    SimSoak soak = assertNoViolationIn(Long.getLong("seeds.count", SEEDS));
    if (FROM != 1) {
      return; // other seeds need not reach the rarest faults
    }

    for (Exercised kind : Exercised.values()) {
      assertThat(kind == Exercised.CLAIM_REFUSED || soak.tally().of(kind) > 0)
          .as(kind + " was exercised")
          .isTrue();
    }
  }

  /** In each seed, a stale read shows a token that the store has lost (I3). */
  @Test
  void grantsAboveATokenFromALostHistory() {
    for (long seed : List.of(1_025_574_376L, 1_025_577_279L, 1_025_577_803L)) {
      assertThat(Simulation.run(seed).violation()).as("seed %d", seed).isEmpty();
    }
  }

  /** The standby's writes and stale reads make several renewals in a row fail. */
  @Test
  void holderSurvivesACrashLoopOnAStoreWithStaleReads() {
    SimScenario scenario = SimScenario.of(1_025_574_376).without(5).without(4).without(3);

    assertThat(Simulation.run(scenario).violation()).isEmpty();
    assertThat(Simulation.run(1_025_576_968).violation()).isEmpty();
  }

  @Test
  void operatorRepeatsARevocationAfterAStaleReadShowedNoRecord() {
    assertThat(Simulation.run(2_000_057_099).violation()).isEmpty();
  }

  @Test
  void delayedReleaseOfTheWorkloadIsACause() {
    assertThat(Simulation.run(2_000_005_942).violation()).isEmpty();
  }

  @Test
  void closeAwaitsATaskBeyondTheDefaultDrainBound() {
    assertThat(Simulation.run(53).violation()).isEmpty();
  }

  /** After a power loss, the leader has a stream to only one node until its keepalive fails. */
  @Test
  void timesACrashOnlyAfterTheDeadStreamsAreReplaced() {
    SimRun run = Simulation.run(3_469_789_258L);

    assertThat(run.violation()).isEmpty();
    assertThat(run.tally().of(Exercised.CRASH_TIMED)).isPositive();
  }

  /** The first waiter polls every 125 ms, so it learns of the leader's lock only after 100 ms. */
  @Test
  void timesFastFailoverOnlyAfterEveryWaiterCouldSeeTheLock() {
    SimRun run = Simulation.run(1_357_002_490L);

    assertThat(run.violation()).isEmpty();
    assertThat(run.tally().of(Exercised.FAST_FAILOVER_TIMED)).isPositive();
  }

  /** The successor polls every 132 ms, and its turn lasts 125 ms. */
  @Test
  void namedSuccessorThatPollsTooRarelyMayMissItsTurn() {
    SimRun run = Simulation.run(2_582_501_884L);

    assertThat(run.violation()).isEmpty();
    assertThat(run.tally().of(Exercised.HANDOVER_TIMED)).isPositive();
  }

  private static SimSoak assertNoViolationIn(long seeds) {
    SimSoak soak = new SimSoak(FROM, seeds, List.of(SimKind.STEADY));

    soak.run(() -> true);

    assertThat(soak.violated()).isEmpty();
    assertThat(soak.done()).isEqualTo(seeds);
    return soak;
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void aSeedGivesTheSameTraceInAnotherJvm() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Digests.class.getName(),
                "1",
                "25")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String otherDigests =
        new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();

    assertThat(Digests.of(1, 25)).isEqualTo(otherDigests);
    assertThat(otherDigests.split(" ")).hasSize(50).doesNotHaveDuplicates();
  }

  @Test
  void soakStopsWhenItsCallerAsks() {
    SimSoak soak = new SimSoak(1, SEEDS, List.of(SimKind.STEADY));

    assertThat(soak.run(() -> soak.done() < 3)).isTrue();

    assertThat(soak.done()).isEqualTo(3);
  }
}
