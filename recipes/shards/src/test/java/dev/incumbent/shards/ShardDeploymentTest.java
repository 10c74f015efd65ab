package dev.incumbent.shards;

import static dev.incumbent.shards.ShardSimulation.served;
import static dev.incumbent.shards.ShardSimulation.serving;
import static dev.incumbent.shards.ShardSimulationTest.settle;
import static dev.incumbent.shards.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.shards.ModelElections.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deployments, restarts and slow hooks, in virtual time. */
class ShardDeploymentTest {
  private static final long TTL = 5 * SECOND;
  private static final long MINUTE = 60 * SECOND;

  @Test
  void h2_aRebalanceDelayMovesEachShardAboutOnceInASurgeDeployment() {
    assertThat(movesOfASurge(Duration.ZERO)).isGreaterThan(90);
    assertThat(movesOfASurge(Duration.ofSeconds(20))).isBetween(64, 66);
  }

  private static int movesOfASurge(Duration delay) {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 64, TTL);
    simulation.rebalanceDelay = delay;
    simulation.hasHooks = () -> true;
    List<ModelProcess> old = settle(simulation, 3);
    simulation.time.pass(MINUTE);
    simulation.starts = 0;
    for (ModelProcess process : old) {
      simulation.start();
      simulation.time.pass(15 * SECOND);
      process.drainAndExit();
      simulation.await("the drain", 10 * SECOND, () -> process.isDead);
    }
    simulation.await("the balance", MINUTE, simulation::isBalanced);
    return simulation.starts;
  }

  @Test
  void h2_aNewMemberWaitsForTheDelayWithoutAnAlert() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 8, TTL);
    simulation.rebalanceDelay = Duration.ofMinutes(3);
    ModelProcess old = settle(simulation, 1).getFirst();
    simulation.time.pass(4 * MINUTE);
    ModelProcess next = simulation.start();

    // Again after it has left the group.
    for (int round = 0; round < 2; round++) {
      next.shardCampaigns = 0;
      simulation.time.pass(175 * SECOND);
      assertThat(old.working).hasSize(8);
      assertThat(next.shardCampaigns).isZero();
      assertThat(next.member.status().unowned()).isZero();
      simulation.await("the balance", 12 * SECOND, simulation::isBalanced);
      var drained = next.member.drain();
      simulation.await("the drain", TTL, drained::isDone);
      simulation.time.pass(TTL);
      next.member.join();
    }
    assertThat(old.log).isEmpty();
    assertThat(next.log).isEmpty();
  }

  @Test
  @Tag("simulation")
  void h2_heldBackShardsDoNotDelayThoseOfADrainingOrDeadMember() {
    for (Consumer<ModelProcess> end :
        List.<Consumer<ModelProcess>>of(ModelProcess::drainAndExit, ModelProcess::crash)) {
      long limitNanos = nanosToReplace(end, 0, Duration.ZERO) + SECOND;
      assertThat(nanosToReplace(end, 3, Duration.ofHours(1))).isLessThan(limitNanos);
      assertThat(nanosToReplace(end, 3, Duration.ZERO)).as("no delay").isLessThan(limitNanos);
    }
  }

  /** The member with the highest shards ends, so the held-back ones would be first in line. */
  private static long nanosToReplace(Consumer<ModelProcess> end, int newMembers, Duration theirs) {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 1_024, TTL);
    simulation.rebalanceDelay = Duration.ofSeconds(newMembers == 0 ? 0 : 3_600);
    List<ModelProcess> members = new ArrayList<>(settle(simulation, 3));
    members.sort(Comparator.comparingInt(it -> serving(it).length()));
    ModelProcess last = members.remove(2);
    List<ModelProcess> staying = List.copyOf(members);
    simulation.rebalanceDelay = theirs;
    Stream.generate(simulation::start).limit(newMembers).forEach(members::add);
    simulation.time.pass(2 * SECOND);

    long startNanos = simulation.time.now();
    end.accept(last);
    simulation.await("the repair", 5 * MINUTE, () -> served(members) == 1_024);

    assertThat(staying).allMatch(it -> it.stops.isEmpty());
    return simulation.time.now() - startNanos;
  }

  @Test
  void h2_theDelayOfTheGiverApplies() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 8, TTL);
    settle(simulation, 1);
    simulation.rebalanceDelay = Duration.ofHours(1);
    ModelProcess delaying = simulation.start();
    simulation.await("the balance", 2 * TTL, simulation::isBalanced);

    simulation.rebalanceDelay = Duration.ZERO;
    ModelProcess last = simulation.start();
    simulation.time.pass(MINUTE);

    assertThat(delaying.working).hasSize(4);
    assertThat(last.shardCampaigns).isEqualTo(last.working.size()).isOne();
  }

  @Test
  void h2_aFailingMemberHandsOverDespiteTheDelay() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 1_024, TTL);
    simulation.rebalanceDelay = Duration.ofHours(1);
    ModelProcess old = settle(simulation, 1).getFirst();
    ModelProcess next = simulation.start();
    simulation.time.pass(2 * SECOND);

    old.member.giveUp(1_023);

    simulation.await("its excess", 9 * SECOND, () -> next.working.size() == 512);
  }

  @Test
  void h6_anOpeningShardCountsAgainstTheMovesOfItsGiver() {
    ShardSimulation simulation = new ShardSimulation(Kind.CLUSTER, 30, TTL);
    settle(simulation, 1);
    simulation.hasHooks = () -> true;
    ModelHooks hooks = simulation.start().hooks.orElseThrow();
    hooks.minOpenNanos = 25 * SECOND;

    simulation.await("the balance", 2 * MINUTE, simulation::isBalanced);

    assertThat(hooks.mostOpening).isEqualTo(4);
  }

  @Test
  void h6_aSlowOpenIsReportedButNotTakenForAStall() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 2, TTL);
    simulation.hasHooks = () -> true;
    ModelProcess old = settle(simulation, 1).getFirst();
    ModelProcess slow = simulation.start();
    slow.hooks.orElseThrow().minOpenNanos = 3 * MINUTE;
    simulation.time.pass(MINUTE / 2);
    old.listings = 0;

    simulation.time.pass(2 * MINUTE);

    assertThat(old.member.findOwner(1, _ -> true)).isEmpty();
    assertThat(old.listings).isZero();
    assertThat(simulation.elections.election("g/member/1").holder.storedMetadata.toUtf8())
        .containsPattern("state=active owns=Ag token=1 error=onOpen.of.shard.1\\S+ opening=1:AQ ");
    for (ModelProcess process : List.of(old, slow)) {
      assertThat(process.log).isNotEmpty().allMatch(it -> it.contains("waiting for onOpen"));
    }
    simulation.await("the open", MINUTE, simulation::isBalanced);
    assertThat(slow.shardCampaigns).isOne();
    assertThat(slow.member.candidacies().findSlowOpen()).isEmpty();
  }

  @Test
  void h6_aShardLeavesAMemberWhoseOpenFailsSlowly() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 2, TTL);
    simulation.hasHooks = () -> true;
    ModelProcess old = settle(simulation, 1).getFirst();
    ModelHooks hooks = simulation.start().hooks.orElseThrow();
    hooks.minOpenNanos = 70 * SECOND;
    hooks.openFails = true;
    simulation.time.pass(MINUTE);

    simulation.await("the return", 3 * MINUTE, () -> old.working.size() == 2);
  }

  @Test
  void h4_theFirstExclusionIsShortAndARepeatGrows() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 8, TTL);
    List<ModelProcess> members = settle(simulation, 2);
    ModelProcess member = members.getFirst();

    for (int seconds : new int[] {10, 60, 120, 0, 10}) {
      if (seconds == 0) {
        simulation.time.pass(17 * MINUTE);
        continue;
      }
      member.member.giveUp(serving(member).nextSetBit(0));
      simulation.time.pass((seconds - 2) * SECOND);
      assertThat(member.working).hasSize(3);
      assertThat(member.log).last().asString().contains("For " + seconds + " s,");
      simulation.await("its return", 6 * SECOND, simulation::isBalanced);
    }
  }

  @Test
  void h4_workThatCannotStartIsExcludedForAMinute() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 1, TTL);
    simulation.elections.election("g/shard/0").pause(true);
    ModelProcess member = simulation.start();
    simulation.time.pass(MINUTE);
    assertThat(member.log).anyMatch(it -> it.contains("cannot start its work. For 60 s,"));
  }

  @Test
  void neverOffersADeadPredecessorAtItsOwnAddress() {
    for (Kind kind : Kind.values()) {
      ShardSimulation simulation = new ShardSimulation(kind, 8, TTL);
      simulation.address = "http://a";
      ModelProcess dead = settle(simulation, 1).getFirst();
      dead.crash();
      ModelProcess next = simulation.start();
      while (next.working.size() < 8 && simulation.time.now() < MINUTE) {
        // Shorter than the time between a read and its step.
        simulation.time.pass(SECOND / 1_000);
        assertThat(next.member.otherOwners(0).count()).as("owners on " + kind).isZero();
      }
      assertThat(next.working).hasSize(8);
    }
  }

  @Test
  void liveMembersThatShareAnAddressSeeEachOther() {
    for (Kind kind : Kind.values()) {
      ShardSimulation simulation = new ShardSimulation(kind, 8, TTL);
      simulation.address = "http://a";
      // So that the first member's report does not change.
      simulation.rebalanceDelay = Duration.ofHours(1);
      settle(simulation, 1);
      ModelProcess next = simulation.start();
      simulation.await(
          "the owner on " + kind,
          kind.isStore() ? TTL * 4 / 5 : TTL * 3 / 2,
          () -> IntStream.range(0, 8).allMatch(it -> next.member.otherOwners(it).count() == 1));
    }
  }
}
