package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.records.sync.AdvertisedLock;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.LivenessLocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** L-1 with liveness locks, in virtual time. */
final class StoreFastFailoverTest {
  private static final long LOCK = -7;
  private static final long GRACE_MILLIS = CrashDetector.GRACE_NANOS / StoreWorld.MILLI;
  private static final long LINGER_MILLIS = CrashDetector.LINGER_NANOS / StoreWorld.MILLI;
  private static final long FAST_MILLIS = 180;

  private StoreWorld world = new StoreWorld();

  private static Operation.Campaign campaign(ElectionName election, String name, boolean fast) {
    return campaign(election, name, fast, Bytes.EMPTY);
  }

  private static Operation.Campaign campaign(
      ElectionName election, String name, boolean fast, Bytes metadata) {
    return new Operation.Campaign(
        election,
        new CandidateName(name),
        0,
        Revocation.ON_SUSPICION,
        List.of("db"),
        "",
        metadata,
        false,
        0,
        fast);
  }

  private StoreClient candidate(String name, long lock, boolean fast) {
    StoreClient client = world.client(name);
    client.open();
    acquire(client, lock);
    client.request(campaign(StoreWorld.ELECTION, name, fast));
    world.run(100);
    return client;
  }

  private StoreClient leader() {
    return candidate("leader", LOCK, true);
  }

  private StoreClient standby() {
    return candidate("standby", 2, false);
  }

  private void acquire(StoreClient client, long lock) {
    world.locks().add(lock);
    client.on(new StoreEvent.LockChanged(OptionalLong.of(lock), Optional.empty()));
  }

  private void lose(StoreClient client, long lock) {
    world.locks().remove(lock);
    client.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty()));
  }

  private void kill(StoreClient client) {
    client.stop();
    world.locks().remove(LOCK);
  }

  private long millisUntilLeads(StoreClient client) {
    long start = world.nowMillis();
    while (client.holds().isEmpty() && world.nowMillis() - start < 4 * StoreWorld.TTL_MILLIS) {
      world.run(1);
    }
    assertThat(client.holds()).isPresent();
    return world.nowMillis() - start;
  }

  @Test
  void needsTheLockFromTheCampaignUntilTheReleaseIsWritten() {
    StoreClient client = world.client("leader");
    client.open();
    acquire(client, LOCK);
    assertThat(client.needsLock()).isFalse();

    client.request(campaign(StoreWorld.ELECTION, "leader", true));
    assertThat(client.needsLock()).isTrue();
    world.run(100);
    client.release(client.token(), EndReason.RESIGNED, Optional.empty());
    assertThat(client.needsLock()).isTrue();
    world.run(100);

    assertThat(AdvertisedLock.of(world.record())).isEmpty();
    assertThat(client.needsLock()).isFalse();
  }

  @Test
  void needsTheLockWhileAClosingSessionIsStillTheHolder() {
    StoreClient leader = leader();
    leader.callsTake(50);
    leader.close();

    while (AdvertisedLock.of(world.record()).isPresent()) {
      assertThat(leader.needsLock()).isTrue();
      world.run(1);
    }
    world.run(200);

    assertThat(leader.needsLock()).isFalse();
  }

  @Test
  void needsTheLockOnlyForAWaiterThatHasOptedIn() {
    leader();

    assertThat(standby().needsLock()).isFalse();
    assertThat(candidate("fast", 3, true).needsLock()).isTrue();
  }

  private void assertReplacedByLease(StoreClient standby) {
    assertThat(millisUntilLeads(standby)).isGreaterThan(StoreWorld.TTL_MILLIS / 2);
    assertThat(world.record().endOf(new FencingToken(1))).contains(EndReason.EXPIRED);
  }

  @Test
  void l1_aKilledLeaderIsReplacedAfterTheGraceAndItsFenceIsClaimed() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    StoreClient next = candidate("next", 3, true);

    kill(leader);

    assertThat(millisUntilLeads(standby)).isBetween(GRACE_MILLIS, FAST_MILLIS);
    assertThat(world.record().endOf(leader.token())).contains(EndReason.CRASHED);
    assertThat(standby.holds().orElseThrow().fencesToClaim()).containsExactly("db");
    assertThat(standby.holds().orElseThrow().predecessors()).hasSize(1);
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(next.holds()).isEmpty();
  }

  @Test
  void oneProbeCoversAllElectionsAndNoneIsSentWithoutALock() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    for (StoreClient client : List.of(leader, standby)) {
      for (int i = 0; i < 5; i++) {
        client.request(campaign(new ElectionName("job" + i), "it", client == leader));
      }
      world.run(100);
    }
    long before = standby.probes();
    world.run(1_000);
    assertThat(standby.probes() - before).isBetween(15L, 20L);
    assertThat(leader.probes()).isZero();

    kill(leader);
    world.run(FAST_MILLIS);

    assertThat(standby.events()).filteredOn(SessionEvent.Granted.class::isInstance).hasSize(6);
    world.run(LINGER_MILLIS);
    long after = standby.probes();
    world.run(1_000);
    assertThat(standby.probes()).isEqualTo(after);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l1_aQueuesSlotIsProbedSlowlyUntilAnotherElectionIsWatched(boolean joinsAnother) {
    StoreClient leader = leader();
    StoreClient standby = world.client("standby");
    standby.open();
    ElectionName slot = new ElectionName("shop/queue/member/1");
    for (StoreClient client : List.of(leader, standby)) {
      client.request(campaign(slot, "it", client == leader));
      world.run(100);
    }
    long before = standby.probes();
    world.run(15_000);
    assertThat(standby.probes() - before).isBetween(9L, 10L);
    if (joinsAnother) {
      standby.request(campaign(StoreWorld.ELECTION, "it", false));
      world.run(100);
    }

    kill(leader);

    long slowMillis = joinsAnother ? 0 : CrashDetector.SLOW_PROBE_NANOS / StoreWorld.MILLI;
    assertThat(millisUntilLeads(standby)).isBetween(GRACE_MILLIS, FAST_MILLIS + slowMillis);
  }

  @Test
  void l1_theSlotOfAShardGroupNamedQueueIsProbedAsUsual() {
    StoreClient leader = leader();
    StoreClient standby = world.client("standby");
    standby.open();
    ElectionName slot = new ElectionName("queue/member/1");
    for (StoreClient client : List.of(leader, standby)) {
      client.request(campaign(slot, "it", client == leader, Bytes.utf8("8 shards")));
      world.run(100);
    }

    kill(leader);

    assertThat(millisUntilLeads(standby)).isLessThanOrEqualTo(FAST_MILLIS);
  }

  /** Returns a standby that has replaced a killed leader, which also led another election. */
  private StoreClient survivorOfAnotherElection() {
    StoreClient leader = leader();
    StoreClient standby = world.client("standby");
    standby.open();
    for (StoreClient client : List.of(leader, standby)) {
      client.request(campaign(new ElectionName("slot"), "member", client == leader));
      world.run(100);
    }
    kill(leader);
    millisUntilLeads(standby);
    return standby;
  }

  private Optional<EndReason> endAfterJoining(StoreClient standby) {
    standby.request(campaign(StoreWorld.ELECTION, "standby", false));
    world.run(FAST_MILLIS + 10);
    return world.record().endOf(new FencingToken(1));
  }

  @Test
  void l1_aCrashAlsoEndsALeadershipWhoseElectionIsJoinedLater() {
    StoreClient standby = survivorOfAnotherElection();
    world.run(LINGER_MILLIS - 100);
    assertThat(endAfterJoining(standby)).contains(EndReason.CRASHED);
  }

  @Test
  void l1_aSurvivorOfAnySpeedRepairsAnotherElectionWithoutWaitingForTheLease() {
    for (int seed = 0; seed < 40; seed++) {
      world = new StoreWorld(seed * 7919L);
      StoreClient leader = leader();
      leader.request(campaign(new ElectionName("slot"), "leader", true));
      List<StoreClient> survivors = List.of(world.client("one"), world.client("two"));
      for (StoreClient survivor : survivors) {
        survivor.open();
        survivor.campaignIn("slot");
        world.run(100);
      }
      StoreClient slow = survivors.get(world.random().nextInt(2));
      slow.callsTake(1 + world.random().nextInt(400));
      world.run(world.random().nextInt(400));
      kill(leader);
      world.run(world.random().nextInt(50));
      slow.stop();
      world.run(world.random().nextInt(500));
      slow.callsTake(1);
      slow.resume();
      world.run(500);

      assertThat(endAfterJoining(slow)).as("seed %d", seed).contains(EndReason.CRASHED);
    }
  }

  @Test
  void aLiveHoldersLockIsProbedForTenSecondsAfterItsLastElection() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.run(LINGER_MILLIS + 100);
    long probes = standby.probes();
    world.run(1_000);
    assertThat(standby.probes()).isEqualTo(probes);
  }

  @Test
  void aCrashIsForgottenTenSecondsAfterItsLastElection() {
    StoreClient standby = survivorOfAnotherElection();
    world.run(LINGER_MILLIS + 100);
    assertThat(endAfterJoining(standby)).isEmpty();
  }

  @Test
  void aCrashIsForgottenWhenACallFails() {
    StoreClient standby = survivorOfAnotherElection();
    standby.fate(StoreWire.Fate.UNAVAILABLE);
    world.run(1_500);
    assertThat(endAfterJoining(standby)).isEmpty();
  }

  @Test
  void aCrashIsForgottenWhenTheServerChanges() {
    StoreClient standby = survivorOfAnotherElection();
    world.servedBy("second");
    assertThat(endAfterJoining(standby)).isEmpty();
  }

  static LongStream probePhases() {
    return LongStream.of(0, 10, 20, 30, 40);
  }

  @ParameterizedTest
  @MethodSource("probePhases")
  void aLockThatIsRegainedAndAdvertisedBetweenTwoProbesIsNoCrash(long phaseMillis) {
    StoreClient leader = leader();
    standby();
    world.locks().remove(LOCK);
    world.run(60);
    lose(leader, LOCK);
    world.run(1_000 + phaseMillis);

    acquire(leader, LOCK);
    world.run(1_000);

    assertThat(world.record().endOf(new FencingToken(1))).isEmpty();
  }

  @Test
  void aLeaderThatRegainsItsLockWithinTheGraceKeepsLeading() {
    StoreClient leader = leader();
    standby();
    for (int i = 0; i < 10; i++) {
      world.locks().remove(LOCK);
      world.run(GRACE_MILLIS - 1);
      world.locks().add(LOCK);
      world.run(60 + i);
    }
    assertThat(leader.isValid()).isTrue();
  }

  @Test
  void aLeaderThatCannotRegainItsLockWithdrawsItAndAdvertisesItAgainLater() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    world.run(StoreWorld.TTL_MILLIS / 5 - world.nowMillis() % (StoreWorld.TTL_MILLIS / 5) + 10);

    lose(leader, LOCK);
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(leader.isValid()).isTrue();

    acquire(leader, LOCK);
    world.run(100);
    kill(leader);
    assertThat(millisUntilLeads(standby)).isLessThan(FAST_MILLIS);
  }

  @Test
  void aRenewalThatArrivedEarlierDoesNotCancelTheWithdrawalOfALock() {
    // No poll or notification may get between these calls.
    world.saysThatItPushes(10_000);
    world.notifies(false);
    StoreClient leader = leader();
    leader.request(campaign(new ElectionName("slow"), "leader", true));
    world.run(100);
    leader.renewEvery(0);
    world.run(10);
    // The first round of renewals ends only after the lock is lost, and while a write is under way.
    leader.callsTake(20);
    leader.request(metadata(new ElectionName("slow"), 1));
    leader.callsTake(1);
    leader.renew();
    world.run(5);
    leader.renew();
    leader.callsTake(40);
    leader.request(metadata(StoreWorld.ELECTION, 2));
    leader.callsTake(1);
    lose(leader, LOCK);
    world.run(GRACE_MILLIS - 1);
    assertThat(AdvertisedLock.of(world.record())).isEmpty();
  }

  private static Operation metadata(ElectionName election, int bytes) {
    return new Operation.UpdateMetadata(
        election, new CandidateName("leader"), Bytes.copyOf(new byte[bytes]));
  }

  @Test
  void aRestartOfTheStoreIsNoCrashEvenIfNoCallFailed() {
    world.servedBy("first");
    StoreClient leader = leader();
    standby();

    world.servedBy("second");
    world.locks().clear();
    world.run(3 * StoreWorld.TTL_MILLIS);

    assertThat(world.record().endOf(leader.token())).isEmpty();
  }

  @Test
  void aResetThatAlsoHitTheStandbyIsNoCrash() {
    StoreClient leader = leader();
    StoreClient standby = standby();

    standby.fate(StoreWire.Fate.UNAVAILABLE);
    world.locks().clear();
    world.run(2 * StoreWorld.TTL_MILLIS);

    assertThat(leader.isValid()).isTrue();
  }

  @Test
  void aLockThatWasNeverSeenHeldProvesNothing() {
    kill(leader());
    assertReplacedByLease(standby());
  }

  @Test
  void aLeaderThatDidNotOptInKeepsItsLease() {
    StoreClient leader = candidate("leader", LOCK, false);
    StoreClient standby = candidate("standby", 2, true);
    kill(leader);
    assertReplacedByLease(standby);
    assertThat(standby.probes()).isZero();
  }

  @Test
  void anotherCandidateOfTheSessionCannotOptInForTheLeader() {
    StoreClient leader = candidate("leader", LOCK, false);
    StoreClient standby = standby();
    leader.request(campaign(StoreWorld.ELECTION, "second", true));
    world.run(100);
    kill(leader);
    assertReplacedByLease(standby);
  }

  @Test
  void aPausedLeaderKeepsItsLease() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    leader.stop();
    assertReplacedByLease(standby);
  }

  @Test
  void aFalselySuspectedLeaderLearnsOfItsEnd() {
    StoreClient leader = leader();
    StoreClient standby = standby();

    world.locks().remove(LOCK);
    millisUntilLeads(standby);
    world.run(StoreWorld.TTL_MILLIS / 5 + 10);

    assertThat(leader.events())
        .contains(
            new SessionEvent.Ended(StoreWorld.ELECTION, new FencingToken(1), EndReason.CRASHED));
  }

  @Test
  void warnsOnceIfTheStoreHasNoLocks() {
    StoreClient client = world.client("leader");
    client.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.of("no locks here")));
    client.open();
    client.request(campaign(new ElectionName("other"), "leader", false));
    world.run(1_000);
    assertThat(client.logged).isEmpty();

    client.request(campaign(StoreWorld.ELECTION, "leader", true));
    world.run(1_000);

    assertThat(client.logged).singleElement().asString().contains("not available: no locks here");
  }

  static LongStream seeds() {
    long from = Long.getLong("seeds.from", 0);
    return LongStream.range(from, from + Long.getLong("seeds.count", 40));
  }

  /** Resets that are noticed, short silent ones and lost calls, in any order: never a crash. */
  @ParameterizedTest
  @MethodSource("seeds")
  void onlyTheKillEndsALeadershipAsCrashed(long seed) {
    Random random = new Random(seed * 7919);
    StoreClient leader = leader();
    List<StoreClient> standbys = new ArrayList<>(List.of(standby(), candidate("next", 3, true)));
    for (int i = 0; i < 12; i++) {
      switch (random.nextInt(4)) {
        case 0 -> lose(leader, LOCK);
        case 1 -> acquire(leader, LOCK);
        case 2 -> standbys.get(random.nextInt(2)).fate(StoreWire.Fate.DROPPED);
        default -> {
          lose(leader, LOCK);
          world.run(random.nextInt(400));
          acquire(leader, LOCK);
        }
      }
      world.run(random.nextInt(300));
      assertThat(world.record().lastToken()).isEqualTo(1);
    }
    acquire(leader, LOCK);
    world.run(2_200);

    kill(leader);

    assertThat(millisUntilLeads(standbys.getFirst())).isLessThan(FAST_MILLIS);
  }

  @Test
  void ignoresTheReplyToAProbeThatIsNoLongerOpen() {
    StoreClient leader = leader();
    StoreClient standby = standby();
    kill(leader);
    world.run(60);

    var late = new LivenessLocks.Probe("a former server", Set.of());
    standby.on(new StoreEvent.LocksProbed(0, Optional.of(late)));

    assertThat(millisUntilLeads(standby)).isLessThan(FAST_MILLIS);
  }
}
