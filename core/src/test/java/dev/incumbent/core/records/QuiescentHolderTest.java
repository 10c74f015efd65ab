package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.records.sync.AdvertisedLock;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The holder's side of shared renewals, in virtual time. */
final class QuiescentHolderTest extends QuiescentWorld {
  private static Operation.Campaign campaign(ElectionName election, String name, boolean fast) {
    return new Operation.Campaign(
        election,
        new CandidateName(name),
        0,
        Revocation.ON_SUSPICION,
        List.of("db"),
        "",
        Bytes.EMPTY,
        false,
        0,
        fast);
  }

  private Operation revocation() {
    return new Operation.Revoke(ELECTION, record(ELECTION).lease().orElseThrow().token());
  }

  @Test
  void oneWriteRenewsAllIdleLeaderships() {
    quiesce();
    long calls = holder.wire().calls();

    world.run(20 * RENEWAL_MILLIS);

    assertThat(holder.wire().calls() - calls).isEqualTo(20);
    assertThat(holder.isValid()).isTrue();
    assertThat(holder.logged).isEmpty();
  }

  @Test
  void makesNothingQuiescentWithoutTheSetting() {
    holder.close();
    world.run(20);
    var _ = standby("plain");
    idle();

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(world.names()).containsExactly(ELECTION, OTHER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"job/report", "group/member/3", "group/lock/7"})
  void renewsJobsLocksAndMemberSlotsByTheirOwnWrites(String name) {
    holder.request(campaign(new ElectionName(name), name.contains("lock") ? "a#lock" : "a", false));
    quiesce();

    assertThat(record(new ElectionName(name)).quiescentHint()).isEmpty();
  }

  @Test
  void takesTheLowestSlotThatIsAbsentOrOldAndNeverAnElection() {
    put(SLOT, new Heartbeat(1, 9, 0, holder.clock().wallMillis() - 100_000, false));
    StoreClient named = open("named");
    join(named, Heartbeat.name(1));
    put(Heartbeat.name(2), new Heartbeat(2, 9, 0, holder.clock().wallMillis() - 120_000, false));
    quiesce();

    assertThat(record(ELECTION).quiescentHint().orElseThrow().slot()).isEqualTo(2);
    assertThat(heartbeat().epoch()).isOne();
    assertThat(named.isValid()).isTrue();
  }

  @Test
  void keepsItsSlotForTheNextChain() {
    put(SLOT, new Heartbeat(1, 9, 0, holder.clock().wallMillis(), false));
    quiesce();
    world.put(SLOT, Optional.empty());
    holder.on(new StoreEvent.Resubscribed());
    quiesce();

    assertThat(record(ELECTION).quiescentHint().orElseThrow().slot()).isOne();
  }

  @Test
  void leavesItsSlotToAnElectionOfThatName() {
    quiesce();
    StoreClient named = open("named");
    join(named, SLOT);
    quiesce();

    assertThat(named.isValid()).isTrue();
    assertThat(named.token().value()).isOne();
    assertThat(record(ELECTION).quiescentHint().orElseThrow().slot()).isOne();
    assertThat(holder.hasLease()).isTrue();
  }

  @Test
  void addsTheHintAfterFivePlainRenewals() {
    long granted = record(ELECTION).index();
    var _ = millisUntil(() -> record(ELECTION).quiescentHint().isPresent());

    assertThat(record(ELECTION).index() - granted).isGreaterThan(5);
  }

  /** The second write with the hint is sent together with the next heartbeat, not after it. */
  @Test
  void isQuiescentOnlyAfterAWriteThatFollowsALaterHeartbeat() {
    var _ = millisUntil(() -> record(ELECTION).quiescentHint().isPresent());
    long hinted = record(ELECTION).index();
    quiesce();

    assertThat(record(ELECTION).index() - hinted).isEqualTo(2);
  }

  /** The backup is taken between any two writes, and restored at any later renewal. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void noRenewalIsAcknowledgedWithoutAWriteAfterARestoreThatLosesTheHint(int renewals) {
    Optional<StoredRecord> record = Optional.empty();
    Optional<StoredRecord> slot = Optional.empty();
    holder.callsTake(10);
    while (record(ELECTION).quiescentHint().isEmpty()) {
      record = world.stored();
      slot = world.stored(SLOT);
      world.run(1);
    }
    world.run((renewals - 1) * RENEWAL_MILLIS + 100);
    world.put(record);
    // The worst case: the backup has the heartbeat that was sent together with the hint.
    world.put(SLOT, renewals == 1 ? world.stored(SLOT) : slot);
    long renewed = holder.renewed();

    var _ = millisUntil(() -> holder.renewed() > renewed);

    assertThat(world.stored()).isNotEqualTo(record);
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST", "DROPPED", "LATE", "UNAVAILABLE"})
  void theSameRoundWritesEveryRecordAfterAFailedHeartbeat(StoreWire.Fate fate) {
    quiesce();
    long epoch = heartbeat().epoch();
    long renewed = holder.renewed();
    holder.fate(fate);

    assertThat(millisUntil(() -> holder.renewed() > renewed)).isLessThan(RENEWAL_MILLIS);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(record(OTHER).quiescentHint()).isEmpty();
    quiesce();
    assertThat(heartbeat().epoch()).isNotEqualTo(epoch);
  }

  @Test
  void aHeartbeatIsConditionalOnTheServer() {
    quiesce();
    world.servedBy("second");
    world.run(RENEWAL_MILLIS);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
  }

  @Test
  void endsTheChainWhenANotificationIsMissing() {
    quiesce();
    world.notifies(false);
    world.run(2 * RENEWAL_MILLIS);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
  }

  @Test
  void noticesARevocationThatWasLostDuringAResubscription() {
    quiesce();
    holder.misses(ELECTION::equals);
    writeAsEarlierRelease(revocation());
    holder.on(new StoreEvent.Resubscribed());
    long renewed = holder.renewed();

    var _ = millisUntil(() -> holder.renewed() > renewed);

    assertThat(holder.withdrawn()).isPresent();
  }

  @Test
  void addsNoHintAndWarnsOnceBehindAPooler() {
    world.notifies(false);
    for (int i = 0; i < 400; i++) {
      world.run(RENEWAL_MILLIS);
      assertThat(record(ELECTION).quiescentHint()).isEmpty();
    }

    assertThat(holder.logged).singleElement().asString().contains("notifications do not reach");
    assertThat(heartbeat().count()).isOne();
  }

  /** Each arrives after the renewal that missed it, and before the next chain starts. */
  @Test
  void lateNotificationsAddNoHintAndAreNotReportedAsAbsent() {
    world.notifies(false);
    long chains = 0;
    long epoch = 0;
    for (int i = 0; i < 100; i++) {
      world.run(RENEWAL_MILLIS);
      assertThat(record(ELECTION).quiescentHint()).isEmpty();
      if (world.stored(SLOT).isPresent() && heartbeat().epoch() != epoch) {
        epoch = heartbeat().epoch();
        chains++;
        world.run(2 * RENEWAL_MILLIS);
        holder.on(new StoreEvent.Changed(SLOT));
      }
    }

    assertThat(holder.logged).isEmpty();
    assertThat(chains).isGreaterThan(10);
  }

  @Test
  void rewritesEachRecordWithinEightMinutesAtDifferentTimes() {
    List<ElectionName> names =
        IntStream.range(0, 8).mapToObj(i -> new ElectionName("e" + i)).toList();
    names.forEach(it -> join(holder, it));
    quiesce();
    List<Long> before = names.stream().map(it -> record(it).index()).toList();
    List<Long> minutes = new ArrayList<>();

    for (int minute = 0; minute < 8; minute++) {
      long writes = holder.writes();
      world.run(60_000);
      minutes.add(holder.writes() - writes - 60_000 / RENEWAL_MILLIS);
    }
    assertThat(minutes).allMatch(it -> it < 6);
    assertThat(names.stream().map(it -> record(it).index() - 1)).isEqualTo(before);

    world.run(480_000 + RENEWAL_MILLIS);
    assertThat(names.stream().map(it -> record(it).index() - 2)).isEqualTo(before);
  }

  @Test
  void aRequestWakesOnlyItsRecordAndCountsAWakeUp() {
    quiesce();
    long wakeUps = heartbeat().wakeUps();
    holder.request(
        new Operation.UpdateMetadata(ELECTION, new CandidateName("holder"), Bytes.EMPTY));
    world.run(5);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(record(ELECTION).lease().orElseThrow().ttlMillis()).isEqualTo(TTL_MILLIS);
    assertThat(isQuiescent(OTHER)).isTrue();
    assertThat(heartbeat().wakeUps()).isEqualTo(wakeUps + 1);
  }

  @Test
  void anEarlierReleasesWriteWakesTheRecord() {
    quiesce();
    writeAsEarlierRelease(campaign(ELECTION, "earlier", false));
    world.run(RENEWAL_MILLIS);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(isQuiescent(OTHER)).isTrue();
  }

  @Test
  void aHeartbeatDoesNotRenewARecordWhoseNotificationCannotBeRead() {
    quiesce();
    holder
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it
                ? Optional.of(
                    new StoreEvent.Failed(it.call(), Failure.of(FailureCode.UNAVAILABLE, "no")))
                : Optional.empty());
    long renewed = holder.renewed();
    writeAsEarlierRelease(revocation());
    world.run(TTL_MILLIS);

    assertThat(holder.renewed()).isEqualTo(renewed);
  }

  @Test
  void aWithdrawnLeadershipKeepsTheHintAndEndsAfterItsTtl() {
    quiesce();
    writeAsEarlierRelease(revocation());
    world.run(TTL_MILLIS - 50);

    assertThat(holder.withdrawn()).isPresent();
    assertThat(record(ELECTION).quiescentHint()).isPresent();
    world.run(100);
    assertThat(holder.events()).last().isInstanceOf(SessionEvent.Ended.class);
  }

  @Test
  void warnsWhileQuiescentThatABorrowedLockIsUnavailable() {
    holder.request(campaign(new ElectionName("fast"), "holder", true));
    quiesce();

    holder.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.of("a pooler"), true));
    world.run(2 * RENEWAL_MILLIS);

    assertThat(holder.logged).singleElement().asString().contains("not available: a pooler");
  }

  @Test
  void advertisesABorrowedLockWhenItsBackoffEnds() {
    ElectionName fast = new ElectionName("fast");
    holder.on(new StoreEvent.LockChanged(OptionalLong.of(7), Optional.empty(), true));
    holder.request(campaign(fast, "holder", true));
    quiesce();
    long wakeUps = heartbeat().wakeUps();

    holder.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
    holder.on(new StoreEvent.LockChanged(OptionalLong.of(8), Optional.empty(), true));
    world.run(5);
    assertThat(AdvertisedLock.of(record(fast))).isEmpty();
    world.run(1_000 + 2 * RENEWAL_MILLIS);

    assertThat(AdvertisedLock.of(record(fast))).contains(8L);
    assertThat(heartbeat().wakeUps()).isEqualTo(wakeUps + 2);
  }

  @Test
  void renewsEachRecordAndReportsADenialIfItCannotWriteItsHeartbeat() {
    deny(holder, false);
    idle();

    assertThat(holder.isValid()).isTrue();
    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(holder.denials).containsExactly(Optional.of("no access to " + SLOT));
  }

  /** The holder of two elections has not asked for shared renewals. */
  private StoreClient holderByDefault(int minIdleLeaderships) {
    holder.close();
    world.run(RENEWAL_MILLIS);
    StoreClient client = world.client("default");
    client.host().shareRenewalsByDefault(minIdleLeaderships);
    client.open();
    client.asksAgain();
    join(client, ELECTION, OTHER);
    return client;
  }

  @Test
  void byDefaultSharesOnlyWhileEnoughLeadershipsAreIdle() {
    StoreClient client = holderByDefault(3);
    idle();
    assertThat(world.stored(SLOT)).isEmpty();

    join(client, new ElectionName("third"));

    quiesce();
  }

  @Test
  void byDefaultReportsNothingAndRarelyRetriesIfItCannotWriteItsHeartbeat() {
    StoreClient client = holderByDefault(1);
    for (boolean reads : List.of(false, true)) {
      deny(client, reads);
      world.run(150_000);

      assertThat(client.hasLease()).isTrue();
      assertThat(record(ELECTION).quiescentHint()).isEmpty();
      assertThat(client.denials).isEmpty();
      assertThat(client.logged).isEmpty();
    }

    client.wire().rejects(_ -> Optional.empty());
    idle();
    assertThat(world.stored(SLOT)).as("a heartbeat during the pause").isEmpty();
    world.run(60_000);
    quiesce();
  }

  @Test
  void byDefaultDoesNotWarnOfMissingNotifications() {
    StoreClient client = holderByDefault(1);
    client.misses(_ -> true);

    world.run(150_000);

    assertThat(record(ELECTION).quiescentHint()).isEmpty();
    assertThat(client.logged).isEmpty();
  }

  @Test
  void closesWithoutEndingItsOwnChainAndStopsItsHeartbeats() {
    quiesce();
    Heartbeat last = heartbeat();
    holder.close();
    world.run(TTL_MILLIS);

    assertThat(record(ELECTION).lease()).isEmpty();
    assertThat(heartbeat()).isEqualTo(last);
  }
}
