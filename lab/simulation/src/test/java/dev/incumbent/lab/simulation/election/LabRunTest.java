package dev.incumbent.lab.simulation.election;

import static dev.incumbent.lab.simulation.election.FailureMode.CRASH;
import static dev.incumbent.lab.simulation.election.FailureMode.DELAYED_WRITE;
import static dev.incumbent.lab.simulation.election.FailureMode.FLAPPING_LINK;
import static dev.incumbent.lab.simulation.election.FailureMode.PARTITION;
import static dev.incumbent.lab.simulation.election.FailureMode.PAUSE;
import static dev.incumbent.lab.simulation.election.FailureMode.SLOW_CLOCK_INSIDE;
import static dev.incumbent.lab.simulation.election.FailureMode.SLOW_CLOCK_OUTSIDE;
import static dev.incumbent.lab.simulation.election.FailureMode.SPLIT_VOTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The outcomes that the lab exists to show, over many seeds. */
@Tag("simulation")
@Tag("ci")
class LabRunTest {
  private static final long FROM = Long.getLong("seeds.from", 0);
  private static final int MODEL_SEEDS = Integer.getInteger("seeds.count", 30);
  private static final int PRODUCTION_SEEDS = Math.max(1, MODEL_SEEDS / 6);

  private record Played(Algorithm algorithm, boolean fenced, FailureMode failure, long seed) {}

  /** Several tests look at the same runs. */
  private static final Map<Played, Findings> PLAYED = new ConcurrentHashMap<>();

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void aFenceRejectsEveryStaleWriteAndNoOther(Algorithm algorithm) {
    for (FailureMode failure : FailureMode.values()) {
      if (algorithm.whyNot(failure).isEmpty()) {
        forAllSeeds(algorithm, true, failure, it -> assertThat(it.staleLandings()).isEmpty());
        forAllSeeds(algorithm, true, failure, it -> assertThat(it.currentRejected()).isZero());
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void onlyAFenceStopsAPausedOrDelayedWrite(Algorithm algorithm) {
    for (FailureMode failure : List.of(PAUSE, DELAYED_WRITE)) {
      forAllSeeds(algorithm, true, failure, it -> assertThat(it.staleRejected()).isPositive());
      if (algorithm.runsUnfenced()) {
        forAllSeeds(algorithm, false, failure, it -> assertThat(it.staleAccepted()).isPositive());
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void aCrashedLeaderIsReplacedWithoutAnOverlap(Algorithm algorithm) {
    boolean suspects = algorithm == Algorithm.INCUMBENT_ON_SUSPICION;
    // Even with randomized timeouts, these two can need a second round.
    long limit = algorithm == Algorithm.RAFT || algorithm == Algorithm.REDLOCK ? 15_000 : 8_000;
    forAllSeeds(
        algorithm,
        true,
        CRASH,
        it -> {
          assertThat(it.overlaps()).isEmpty();
          assertThat(it.elections()).isEqualTo(2);
          assertThat(it.noLeaderMillis())
              .isBetween(suspects ? 1L : 4_500, suspects ? 1_000 : limit);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"BULLY", "PAXOS"})
  void aLeaderWithoutALeaseOrQuorumCheckSplitsUnderAPartition(Algorithm algorithm) {
    for (FailureMode failure : List.of(PARTITION, FLAPPING_LINK)) {
      forAllSeeds(
          algorithm,
          false,
          failure,
          it -> {
            assertThat(it.twoLeadersMillis()).isGreaterThan(500);
            assertThat(it.staleAccepted()).isPositive();
          });
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ZAB", "RAFT"})
  void aLeaderInTheMinorityStepsDownAsItIsReplaced(Algorithm algorithm) {
    forAllSeeds(
        algorithm,
        true,
        PARTITION,
        it -> {
          assertThat(it.elections()).isGreaterThan(1);
          assertThat(it.twoLeadersMillis()).isLessThan(100);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"LEASE", "REDLOCK", "INCUMBENT"})
  void leasesOverlapOnlyOutsideTheSafetyMargin(Algorithm algorithm) {
    for (FailureMode failure : List.of(PARTITION, FLAPPING_LINK, SLOW_CLOCK_INSIDE)) {
      forAllSeeds(
          algorithm,
          true,
          failure,
          it -> {
            assertThat(it.elections()).isGreaterThan(1);
            assertThat(it.overlaps()).isEmpty();
          });
    }
    forAllSeeds(algorithm, true, SLOW_CLOCK_OUTSIDE, it -> assertThat(it.overlaps()).isNotEmpty());
  }

  @ParameterizedTest
  @EnumSource(names = {"RAFT", "REDLOCK", "PAXOS"})
  void fixedTimeoutsSplitTheVoteUnlessBallotsBreakTheTie(Algorithm algorithm) {
    forAllSeeds(
        algorithm,
        true,
        SPLIT_VOTE,
        it -> assertThat(it.endsWithoutLeader()).isEqualTo(algorithm != Algorithm.PAXOS));
  }

  /** Otherwise the production rows would show shorter overlaps than the models, undeservedly. */
  @ParameterizedTest
  @EnumSource(names = "INCUMBENT_ON_SUSPICION", mode = EnumSource.Mode.EXCLUDE)
  void aFenceDoesNotShortenAnOverlap(Algorithm algorithm) {
    Findings fenced = LabRun.play(algorithm, true, SLOW_CLOCK_OUTSIDE, 1).findings();
    Findings unfenced = LabRun.play(algorithm, false, SLOW_CLOCK_OUTSIDE, 1).findings();

    assertThat(fenced.overlaps()).isEqualTo(unfenced.overlaps());
    assertThat(fenced.twoLeadersMillis()).isGreaterThan(500);
  }

  @Test
  void suspicionOverlapsWithALeaderThatIsCutOff() {
    Findings findings =
        LabRun.play(Algorithm.INCUMBENT_ON_SUSPICION, true, PARTITION, 7).findings();

    assertThat(findings.twoLeadersMillis()).isGreaterThan(3_000);
  }

  /** A run that ends during an ordinary election would be reported as one without recovery. */
  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void theRunOutlastsTheElectionAfterAFlappingLink(Algorithm algorithm) {
    forAllSeeds(algorithm, true, FLAPPING_LINK, it -> assertThat(it.endsWithoutLeader()).isFalse());
  }

  @Test
  void aLateClaimLocksOutTheLeaderOnlyIfTokensDoNotGrow() {
    for (long seed = 0; seed < MODEL_SEEDS; seed++) {
      LabRun redlock = LabRun.claimLate(Algorithm.REDLOCK, seed);
      LabRun lease = LabRun.claimLate(Algorithm.LEASE, seed);

      assertThat(redlock.findings().currentRejected()).as("seed %s", seed).isPositive();
      assertThat(lease.findings().currentRejected()).as("seed %s", seed).isZero();
      assertThat(lease.events())
          .extracting(ElectionTrace.Event::kind)
          .contains(Kind.CLAIM_REJECTED);
    }
  }

  /** A fence that locked out every leader would accept no stale write either. */
  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void fencedWritesAreAcceptedAgainAfterAPartition(Algorithm algorithm) {
    assertThat(LabRun.play(algorithm, true, PARTITION, 1).events())
        .filteredOn(event -> event.atMillis() > ElectionTrace.END_MILLIS - 2_000)
        .extracting(ElectionTrace.Event::kind)
        .contains(Kind.WRITE_ACCEPTED)
        .doesNotContain(Kind.WRITE_REJECTED);
  }

  @Test
  void aStaleWriterLandsPartialWritesButNeverReachesAQuorum() {
    for (long seed = 0; seed < MODEL_SEEDS; seed++) {
      Findings intersecting = LabRun.promoteByQuorum(Quorums.INTERSECTING, seed).findings();
      Findings disjoint = LabRun.promoteByQuorum(Quorums.DISJOINT, seed).findings();

      assertThat(intersecting.staleAccepted()).as("seed %s", seed).isZero();
      assertThat(intersecting.stalePartial()).as("seed %s", seed).isPositive();
      assertThat(disjoint.staleAccepted()).as("seed %s", seed).isPositive();
    }
  }

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void aSeedReplaysExactly(Algorithm algorithm) {
    assertThat(LabRun.play(algorithm, true, FLAPPING_LINK, 7))
        .isEqualTo(LabRun.play(algorithm, true, FLAPPING_LINK, 7))
        .isNotEqualTo(LabRun.play(algorithm, true, FLAPPING_LINK, 8));
  }

  @Test
  void refusesACellThatDoesNotExist() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LabRun.play(Algorithm.BULLY, true, SPLIT_VOTE, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LabRun.play(Algorithm.INCUMBENT_ON_SUSPICION, false, CRASH, 1));
  }

  private static void forAllSeeds(
      Algorithm algorithm, boolean fenced, FailureMode failure, Consumer<Findings> check) {
    int seeds = algorithm.isProduction() ? PRODUCTION_SEEDS : MODEL_SEEDS;
    for (long seed = FROM; seed < FROM + seeds; seed++) {
      Played played = new Played(algorithm, fenced, failure, seed);
      Findings findings =
          PLAYED.computeIfAbsent(
              played, it -> LabRun.play(algorithm, fenced, failure, it.seed).findings());
      assertThat(findings).as("%s", played).satisfies(check);
    }
  }
}
