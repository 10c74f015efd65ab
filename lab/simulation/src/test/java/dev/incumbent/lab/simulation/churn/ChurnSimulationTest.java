package dev.incumbent.lab.simulation.churn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.SimKind;
import dev.incumbent.lab.simulation.SimRun;
import dev.incumbent.lab.simulation.SimSoak;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.churn.Swarm.Feature;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ChurnSimulationTest {
  private static final long SEEDS = 500;
  private static final long FIRST_SEEDS = 15;

  @Test
  void violatesNothingInTheFirstSeeds() {
    assertNoViolationIn(1, FIRST_SEEDS);
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void violatesNothingInManySeeds() {
    assertNoViolationIn(Long.getLong("seeds.from", 1), Long.getLong("seeds.count", SEEDS));
  }

  @Test
  void anAttemptMayFailDuringTheLockDelayOfADeadWaiter() {
    assertNoViolationIn(1_097_545_510, 1);
  }

  /** The negative seeds do so. */
  @Test
  @Tag("simulation")
  void violatesNothingInManySeedsThatShareRenewalsByPolling() {
    long count = Long.getLong("seeds.count", SEEDS) / 5;
    long from = Long.getLong("seeds.from", 1);

    for (long seed = from; seed < from + count; seed++) {
      assertThat(ChurnSimulation.run(-seed).violation()).as("seed %d", -seed).isEmpty();
    }
  }

  private static void assertNoViolationIn(long from, long seeds) {
    SimSoak soak = new SimSoak(from, seeds, List.of(SimKind.CHURN));

    soak.run(() -> true);

    assertThat(soak.violated()).isEmpty();
    assertThat(soak.done()).isEqualTo(seeds);
  }

  @Test
  void theSeedsOfTheSuiteEnableAndDisableEveryFeature() {
    List<Swarm> swarms = LongStream.rangeClosed(1, SEEDS).mapToObj(Swarm::of).toList();

    for (Feature feature : Feature.values()) {
      assertThat(swarms.stream().map(it -> it.has(feature)))
          .as("%s", feature)
          .contains(true, false);
    }
  }

  @Test
  void detectsACandidacyThatFinishesTwice() {
    assertDetects(
        "twice", it -> it instanceof ClientAction.Finished ? Stream.of(it, it) : Stream.of(it));
  }

  @Test
  void detectsAClosedCandidacyThatNeverFinishes() {
    assertDetects(
        "unfinished", it -> it instanceof ClientAction.Finished ? Stream.empty() : Stream.of(it));
  }

  @Test
  void detectsACallWithoutAnAnswer() {
    assertDetects(
        "unanswered", it -> it instanceof ClientAction.Answer ? Stream.empty() : Stream.of(it));
  }

  @Test
  void detectsACandidacyThatFinishesWithoutAReason() {
    assertDetects(
        "vanished",
        it ->
            Stream.of(
                it instanceof ClientAction.Promote promote
                    ? new ClientAction.Finished(
                        promote.candidacy(), Optional.empty(), Optional.empty())
                    : it));
  }

  /** Replaces each action of the clients, and expects an early seed to break that rule. */
  private static void assertDetects(
      String rule, Function<ClientAction, Stream<ClientAction>> replacement) {
    Mutation mutation =
        new Mutation() {
          @Override
          public List<ClientAction> clientActions(List<ClientAction> actions) {
            return actions.stream().flatMap(replacement).toList();
          }
        };

    boolean isDetected =
        LongStream.rangeClosed(1, 50)
            .mapToObj(seed -> ChurnSimulation.run(Swarm.of(seed), mutation, false))
            .map(SimRun::violation)
            .anyMatch(it -> it.map(ViolationException::invariant).equals(Optional.of(rule)));

    assertThat(isDetected).as(rule).isTrue();
  }
}
