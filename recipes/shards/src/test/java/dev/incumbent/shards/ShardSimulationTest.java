package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.EndReason;
import dev.incumbent.shards.ModelElections.Kind;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShardSimulationTest {
  private static final long TTL = 5 * SECOND;

  @Test
  void h1ToH4_holdInAFewSeeds() {
    Long seed = Long.getLong("shards.seed");
    (seed == null ? LongStream.range(0, 15) : LongStream.of(seed))
        .forEach(it -> new ShardSimulation(it).run());
  }

  @Test
  @Tag("simulation")
  void h1ToH4_holdInManySeeds() {
    long from = Long.getLong("seeds.from", 15);
    LongStream.range(from, from + Long.getLong("seeds.count", 485))
        .forEach(it -> new ShardSimulation(it).run());
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void h6_holdsInAFewSeeds() {
    Long seed = Long.getLong("shards.seed");
    int lateCloses = runWithHooks(seed == null ? LongStream.range(0, 15) : LongStream.of(seed));
    assertThat(seed != null || lateCloses > 0).as("some leases were lost").isTrue();
  }

  @Test
  @Tag("simulation")
  void h6_holdsInManySeeds() {
    long from = Long.getLong("seeds.from", 15);
    runWithHooks(LongStream.range(from, from + Long.getLong("seeds.count", 285)));
  }

  private static int runWithHooks(LongStream seeds) {
    int lateCloses = 0;
    for (long seed : seeds.toArray()) {
      ShardSimulation simulation = new ShardSimulation(seed).withHooks();
      simulation.run();
      lateCloses += simulation.lateCloses();
    }
    return lateCloses;
  }

  @Test
  void h6_detectsACloseDuringACall() {
    assertDetects(it -> it.ignoresCalls = true, "H-6: the end of a call");
  }

  @Test
  void h6_detectsAReleaseDuringAClose() {
    assertDetects(it -> it.ignoresLastAction = true, "H-6: a shard was released");
  }

  private static void assertDetects(Consumer<ModelElections> defect, String message) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < 50; seed++) {
                ShardSimulation simulation = new ShardSimulation(seed).withHooks();
                defect.accept(simulation.elections);
                simulation.run();
              }
            })
        .hasMessageStartingWith(message);
  }

  @Test
  void aMemberThatPausesDuringItsCampaignForASlotStillGetsOne() {
    new ShardSimulation(813).run();
  }

  @Test
  void repairsACrashThatTheClusterDetectsAsLateAsPossible() {
    new ShardSimulation(32_611_531).run();
  }

  @Test
  @Tag("simulation")
  void h3_detectsMembersThatCheckOnlyTheHeldSlots() {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < 50; seed++) {
                ShardSimulation simulation = new ShardSimulation(seed);
                simulation.elections.listsOnlyHeldSlots = true;
                simulation.run();
              }
            })
        .hasMessageStartingWith("H-3");
  }

  @Test
  void l1_detectsASlowSurvivorThatForgetsTheLock() {
    assertThatThrownBy(
            () -> {
              for (long seed = Kind.FAST_FAILOVER.ordinal();
                  seed < 100;
                  seed += Kind.values().length) {
                ShardSimulation simulation = new ShardSimulation(seed);
                simulation.elections.forgetsHeldLocks = true;
                simulation.run();
              }
            })
        .hasMessageStartingWith("the repair of a crash");
  }

  @Test
  void h3_aNewCountWaitsForTheLongerOldTtlAfterFastFailover() {
    ShardSimulation simulation = new ShardSimulation(Kind.FAST_FAILOVER, 8, 6 * TTL);
    List<ModelProcess> old = settle(simulation, 2);
    simulation.change(3, TTL);
    ModelProcess next = simulation.start();
    simulation.time.pass(TTL);

    // The slot ends as crashed, and then the shards, but their holder is not told.
    old.get(0).cut(100 * TTL);
    simulation.time.pass(2 * SECOND);
    old.get(1).drainAndExit();
    simulation.await("the new count", 10 * TTL, () -> next.working.size() == 3);

    assertThat(next.log).anyMatch(it -> it.contains("may still work with another shard count"));
  }

  @Test
  void h3_aNewCountWaitsForShardsThatOutliveACleanlyEndedSlot() {
    for (boolean crashLater : List.of(false, true)) {
      ShardSimulation simulation = new ShardSimulation(Kind.FENCED_CLUSTER, 30, 3 * TTL);
      ModelProcess old = settle(simulation, 1).getFirst();
      simulation.change(3, 3 * TTL);
      ModelProcess next = simulation.start();
      simulation.releaseSlotFirst(old);
      simulation.time.pass(SECOND / 2);
      if (crashLater) {
        old.cut(100 * TTL);
      }
      simulation.await("the new count", 10 * TTL, () -> next.working.size() == 3);
    }
  }

  @Test
  void h3_aNewCountWaitsWhileAMemberWithoutShardsCanStillTrustItsSlot() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 1, 12 * TTL);
    ModelElections.Election shard = simulation.elections.election("g/shard/0");
    shard.pause(true);
    simulation.start();
    simulation.time.pass(TTL);

    simulation.elections.election("g/member/0").end(EndReason.REVOKED, "");
    simulation.change(2, 12 * TTL);
    ModelProcess next = simulation.start();
    simulation.time.pass(TTL);
    shard.pause(false);
    simulation.await("the new count", 20 * TTL, () -> next.working.size() == 2);
  }

  @Test
  void h3_aNewCountDoesNotWaitAfterCleanEnds() {
    ShardSimulation simulation = new ShardSimulation(Kind.FAST_FAILOVER, 8, 6 * TTL);
    List<ModelProcess> old = settle(simulation, 3);
    simulation.change(3, 6 * TTL);
    simulation.start();
    old.forEach(ModelProcess::drainAndExit);
    simulation.await("the new count", TTL, simulation::isBalanced);
  }

  @Test
  void aRestartWithTheSameCountDoesNotWaitAfterACrash() {
    ShardSimulation simulation = new ShardSimulation(Kind.FENCED_CLUSTER, 8, 6 * TTL);
    settle(simulation, 1).getFirst().crash();
    simulation.start();
    simulation.await("the restart", TTL, simulation::isBalanced);
  }

  @Test
  void pacingDelaysNeitherMovesNorTheRepairOf512Shards() {
    ShardSimulation simulation = new ShardSimulation(Kind.FAST_FAILOVER, 512, TTL);
    settle(simulation, 5);
    simulation.joinAndDrain();
    simulation.repairCrash();
  }

  @Test
  void aMemberWithLateRenewalsTakesOnNoShardsAndLogsThat() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 512, 6 * TTL);
    ModelProcess member = simulation.start();
    simulation.await("the first shard", TTL, () -> !member.working.isEmpty());
    member.cut(4 * TTL);
    simulation.await("all shards", 6 * TTL, simulation::isBalanced);
    assertThat(member.log).filteredOn(it -> it.contains("renewals are late")).hasSize(1);
    assertThat(member.stops).isEmpty();
  }

  @Test
  void readsOncePerFifthOfTheTtlOnAStoreThatBillsRequests() {
    ShardSimulation simulation = new ShardSimulation(Kind.BILLED_STORE, 8, 30 * SECOND);
    ModelProcess member = settle(simulation, 3).getFirst();
    simulation.time.pass(TTL);
    member.listings = 0;
    member.readsByName = 0;
    simulation.time.pass(60 * SECOND);
    assertThat(member.readsByName).isBetween(8, 11);
    assertThat(member.listings).isZero();
  }

  @Test
  void idleMembersOfAStoreListNothingAndStillSeeANewMember() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 8, TTL);
    List<ModelProcess> members = settle(simulation, 3);
    members.forEach(it -> it.listings = 0);
    simulation.time.pass(60 * SECOND);
    assertThat(members).allMatch(it -> it.listings == 0);

    simulation.start();
    simulation.await(
        "the new member", SECOND, () -> members.getFirst().member.status().members() == 4);
  }

  @Test
  void listsOncePerTtlWhileAShardHasNoOwner() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 2, TTL);
    simulation.elections.election("g/shard/0").pause(true);
    ModelProcess member = simulation.start();
    simulation.time.pass(2 * TTL);
    member.listings = 0;
    simulation.time.pass(12 * TTL);
    assertThat(member.listings).isBetween(9, 12);
  }

  @Test
  void findsAMemberBeyondADeletedSlot() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 8, 12 * TTL);
    ModelProcess first = settle(simulation, 1).getFirst();
    var drained = first.member.drain();
    simulation.await("the drain", TTL, drained::isDone);
    first.cut(8 * TTL);
    startBeyondADeletedSlot(simulation);

    simulation.await("the hidden member", 24 * TTL, () -> first.member.status().unowned() == 0);
  }

  @Test
  void h3_aNewCountSeesAMemberBeyondADeletedSlot() {
    ShardSimulation simulation = new ShardSimulation(Kind.STORE, 3, 12 * TTL);
    ModelProcess next = settle(simulation, 1).getFirst();
    var drained = next.member.drain();
    simulation.await("the drain", TTL, drained::isDone);
    next.cut(4 * TTL);
    simulation.change(8, 12 * TTL);
    ModelProcess hidden = startBeyondADeletedSlot(simulation);

    next.member.join();
    simulation.await("the conflict", 6 * TTL, () -> next.member.obstacles().findAny().isPresent());
    assertThat(next.working).isEmpty();
    assertThat(hidden.working).hasSize(8);
  }

  /** Starts a member in slot 2, and leaves slot 0 free and slot 1 deleted. */
  private static ModelProcess startBeyondADeletedSlot(ShardSimulation simulation) {
    List<ModelElections.Election> lower =
        Stream.of("g/member/0", "g/member/1").map(simulation.elections::election).toList();
    lower.forEach(it -> it.pause(true));
    ModelProcess member = simulation.start();
    simulation.await("its shards", 2 * TTL, () -> member.member.status().unowned() == 0);
    lower.forEach(it -> it.pause(false));
    simulation.elections.delete("g/member/1");
    return member;
  }

  static List<ModelProcess> settle(ShardSimulation simulation, int members) {
    List<ModelProcess> started = Stream.generate(simulation::start).limit(members).toList();
    simulation.await("the first assignment", 20 * SECOND, simulation::isBalanced);
    simulation.time.pass(SECOND);
    return started;
  }
}
