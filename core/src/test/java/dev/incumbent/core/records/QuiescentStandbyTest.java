package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How clients without the setting follow and take over quiescent records, in virtual time. */
final class QuiescentStandbyTest extends QuiescentWorld {
  /** How long before the end of {@link #quiesce} the last heartbeat was sent. */
  private static final long SINCE_MILLIS = 70;

  private static final Failure REFUSED = Failure.of(FailureCode.UNAVAILABLE, "refused");

  private Operation revocation() {
    return new Operation.Revoke(ELECTION, record(ELECTION).lease().orElseThrow().token());
  }

  @Test
  void readsOnlyTheHeartbeat() {
    StoreClient standby = standby("standby");
    quiesce();
    long calls = standby.wire().calls();

    world.run(20 * RENEWAL_MILLIS);

    assertThat(standby.wire().calls() - calls).isEqualTo(20);
    assertThat(standby.hasLease()).isTrue();
    assertThat(standby.holds()).isEmpty();
  }

  @Test
  void readsOncePerTtlIfNotificationsCarryTheHeartbeat() {
    StoreClient standby = standby("standby");
    standby.usesWatches();
    quiesce();
    long calls = standby.wire().calls();

    world.run(12 * TTL_MILLIS);

    assertThat(standby.wire().calls() - calls).isBetween(10L, 12L);
    holder.stop();
    assertThat(takeoverMillis(standby)).isCloseTo(TTL_MILLIS - SINCE_MILLIS, within(15L));
    world.run(TTL_MILLIS);
    assertThat(standby.wire().watched()).isEmpty();
  }

  @Test
  void takesOverOneTtlAfterTheLastHeartbeatAndEndsTheChainFirst() {
    StoreClient standby = standby("standby");
    quiesce();
    world.run(10 * TTL_MILLIS);
    holder.stop();
    long count = heartbeat().count();
    long writes = standby.writes();

    assertThat(takeoverMillis(standby)).isCloseTo(TTL_MILLIS - SINCE_MILLIS, within(15L));

    assertThat(heartbeat().ended()).isTrue();
    assertThat(heartbeat().count()).isEqualTo(count);
    world.run(5);
    assertThat(standby.writes() - writes).isEqualTo(3);
  }

  @Test
  void takesOverByPollingWithoutNotifications() {
    StoreClient standby = standby("standby");
    standby.misses(_ -> true);
    quiesce();
    world.run(3 * TTL_MILLIS);
    holder.stop();

    assertThat(takeoverMillis(standby)).isLessThan(TTL_MILLIS + 110);
  }

  /** A call outlasts the poll interval, so the record and its heartbeat can be read in turns. */
  @ParameterizedTest
  @ValueSource(ints = {110, 130, 150, 170, 190, 210, 230})
  void takesOverAlthoughOneOfItsPollsIsAlwaysInFlight(int callMillis) {
    StoreClient standby = open("standby");
    join(standby, ELECTION);
    quiesce();
    standby.callsTake(callMillis);
    world.run(TTL_MILLIS);
    holder.stop();

    assertThat(takeoverMillis(standby)).isLessThan(TTL_MILLIS + 5L * callMillis);
  }

  @ParameterizedTest
  @ValueSource(ints = {110, 130, 150, 170})
  void revokesAlthoughOneOfItsPollsIsAlwaysInFlight(int callMillis) {
    quiesce();
    StoreClient operator = open("operator");
    operator.misses(_ -> true);
    operator.callsTake(callMillis);
    operator.request(revocation());

    assertThat(millisUntil(() -> holder.withdrawn().isPresent())).isLessThan(TTL_MILLIS);
  }

  @Test
  void aPausedHolderLearnsOfTheTakeoverWithoutANotification() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.misses(name -> !name.equals(SLOT));
    holder.stop();
    var _ = takeoverMillis(standby);
    holder.resume();

    for (int i = 0; i < TTL_MILLIS; i++) {
      world.run(1);
      assertThat(holder.isValid()).isFalse();
    }
  }

  /** The heartbeat is sent at about the time when both standbys end the chain. */
  @ParameterizedTest
  @ValueSource(ints = {-12, -9, -6, -3, 0, 3, 6, 9, 12})
  void eitherALateHeartbeatOrTheTakeoverWins(int offsetMillis) {
    List<StoreClient> standbys = List.of(standby("one"), standby("two"));
    quiesce();
    standbys.forEach(it -> it.callsTake(6));
    standbys.forEach(it -> it.misses(_ -> true));
    holder.misses(name -> !name.equals(SLOT));
    holder.renewEvery(0);
    world.run(TTL_MILLIS - SINCE_MILLIS + offsetMillis);
    holder.renew();

    for (int i = 0; i < 2 * TTL_MILLIS; i++) {
      world.run(1);
      assertThat(holder.isValid() && holds(holder) && !leads(holder)).isFalse();
    }
    assertThat(leads(holder)).isFalse();
  }

  /** Whether the client has not been told that its first leadership there has ended. */
  private static boolean holds(StoreClient client) {
    return client.events().stream()
        .noneMatch(
            it -> it instanceof SessionEvent.Ended ended && ended.election().equals(ELECTION));
  }

  @Test
  void aRevocationEndsTheChainSoThatTheHolderNeedsNoNotification() {
    quiesce();
    holder.misses(name -> !name.equals(SLOT));
    StoreClient operator = open("operator");
    operator.request(revocation());
    world.run(20);
    assertThat(heartbeat().ended()).isTrue();
    long renewed = holder.renewed();

    var _ = millisUntil(() -> holder.renewed() > renewed);

    assertThat(holder.withdrawn()).isPresent();
  }

  @Test
  void endsTheChainAfterAnEarlierReleasesRevocation() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.misses(ELECTION::equals);
    writeAsEarlierRelease(revocation());

    assertThat(millisUntil(() -> leads(standby))).isBetween(TTL_MILLIS, TTL_MILLIS + 200);
    assertThat(holds(holder) && holder.withdrawn().isEmpty()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacesAMissingHeartbeatAndThenWaitsATtl(boolean isDamaged) {
    StoreClient standby = standby("standby");
    quiesce();
    holder.stop();
    world.run(TTL_MILLIS / 2);
    world.put(SLOT, Optional.of(new StoredRecord(9, 0, "", Bytes.EMPTY)).filter(_ -> isDamaged));

    assertThat(takeoverMillis(standby)).isBetween(TTL_MILLIS, TTL_MILLIS + 120);
    assertThat(heartbeat().ended()).isTrue();
  }

  @Test
  void countsFromTheFirstOtherEpochAndLeavesItsChainAlone() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.stop();
    world.run(TTL_MILLIS / 2);
    put(SLOT, new Heartbeat(1, 1, 0, 0, false));
    world.run(TTL_MILLIS / 2);
    put(SLOT, new Heartbeat(2, 1, 0, 0, false));

    assertThat(takeoverMillis(standby)).isBetween(TTL_MILLIS / 2, TTL_MILLIS / 2 + 120);
    assertThat(heartbeat()).isEqualTo(new Heartbeat(2, 1, 0, 0, false));
  }

  @Test
  void aPauseOfTheStandbyRestartsTheTimer() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.stop();
    standby.stop();
    world.run(2 * TTL_MILLIS);
    standby.resume();

    assertThat(takeoverMillis(standby)).isBetween(TTL_MILLIS, TTL_MILLIS + 120);
  }

  @Test
  void aPauseOfTheStandbyDoesNotEndALiveChain() {
    StoreClient standby = standby("standby");
    quiesce();
    long epoch = heartbeat().epoch();
    standby.misses(_ -> true);
    standby.stop();
    world.run(2 * TTL_MILLIS);
    standby.resume();
    world.run(2 * TTL_MILLIS);

    assertThat(record(ELECTION).quiescentHint().orElseThrow().epoch()).isEqualTo(epoch);
  }

  @Test
  void theHoldersNextSessionEndsItsFormerChainAndWaitsATtl() {
    quiesce();
    holder.renewEvery(0);
    SessionId next = new SessionId(1, 2);
    holder.send(new ClientMessage.Open(next, 1, TTL_MILLIS, "holder"));
    var campaign =
        new Operation.Campaign(
            ELECTION,
            new CandidateName("next"),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "",
            Bytes.EMPTY,
            false,
            0);
    holder.send(new ClientMessage.Request(next, 1, 0, campaign));

    assertThat(millisUntil(() -> record(ELECTION).isLeasedTo(next)))
        .isBetween(TTL_MILLIS, TTL_MILLIS + 20);
    assertThat(heartbeat().ended()).isTrue();
  }

  @Test
  void aGapInTheReadsOfTheHeartbeatRestartsTheTimer() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.stop();
    standby
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it && it.election().equals(SLOT)
                ? Optional.of(new StoreEvent.Failed(it.call(), REFUSED))
                : Optional.empty());
    world.run(TTL_MILLIS / 4);
    standby.wire().rejects(_ -> Optional.empty());

    assertThat(takeoverMillis(standby)).isBetween(TTL_MILLIS, TTL_MILLIS + 200);
  }

  @Test
  void aChangeOfServerRestartsTheTimer() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.stop();
    world.run(TTL_MILLIS / 2);
    world.servedBy("second");

    assertThat(takeoverMillis(standby)).isBetween(TTL_MILLIS, TTL_MILLIS + 220);
  }

  @Test
  void readsTheRecordAfterAWakeUpWhoseNotificationWasLost() {
    StoreClient standby = standby("standby");
    quiesce();
    standby.misses(ELECTION::equals);
    holder.release(
        record(ELECTION).lease().orElseThrow().token(), EndReason.RESIGNED, Optional.empty());

    assertThat(millisUntil(() -> leads(standby))).isLessThan(RENEWAL_MILLIS);
  }

  @Test
  void endsTheChainAndWaitsATtlAfterTheRecordAloneIsLost() {
    StoreClient standby = standby("standby");
    quiesce();
    holder.misses(name -> !name.equals(SLOT));
    world.put(Optional.empty());
    holder.stop();
    standby.on(new StoreEvent.Changed(ELECTION));
    world.run(10);

    assertThat(heartbeat().ended()).isTrue();
    assertThat(takeoverMillis(standby)).isGreaterThanOrEqualTo(TTL_MILLIS - 10);
  }

  /** Ends the chain for the other election, while the holder is too slow to notice. */
  private Optional<StoredRecord> endChainEarly(StoreClient standby) {
    holder.renewEvery(0);
    holder.misses(name -> !name.equals(SLOT));
    Optional<StoredRecord> running = world.stored(SLOT);
    standby.request(new Operation.Cancel(OTHER, new CandidateName("standby")));
    world.run(20);
    assertThat(heartbeat().ended()).isTrue();
    standby.misses(_ -> true);
    return running;
  }

  /** The delay shifts the standby's polls, so that none falls between restore and takeover. */
  @ParameterizedTest
  @ValueSource(ints = {0, 33, 66})
  void checksTheEndOfTheChainAgainOnceTheLeaseHasExpired(int delayMillis) {
    StoreClient standby = standby("standby");
    quiesce();
    world.run(delayMillis);
    Optional<StoredRecord> running = endChainEarly(standby);
    world.run(TTL_MILLIS - SINCE_MILLIS - delayMillis - 30);
    world.put(SLOT, running);
    holder.renew();

    assertThat(takeoverMillis(standby)).isGreaterThanOrEqualTo(TTL_MILLIS);
  }

  @Test
  void endsTheChainAgainIfTheRollbackUndidItsEnd() {
    StoreClient standby = standby("standby");
    quiesce();
    world.put(SLOT, endChainEarly(standby));
    world.put(Optional.empty());
    standby.misses(SLOT::equals);
    standby.on(new StoreEvent.Changed(ELECTION));
    world.run(10);

    assertThat(heartbeat().ended()).isTrue();
  }

  @Test
  void grantsNothingAfterARollbackWhileItCannotEndTheChain() {
    Optional<StoredRecord> backup = world.stored();
    StoreClient standby = standby("standby");
    quiesce();
    deny(standby, false);
    world.put(backup);
    standby.on(new StoreEvent.Changed(ELECTION));
    world.run(5 * TTL_MILLIS);

    assertThat(world.stored()).isEqualTo(backup);
    assertThat(holder.hasLease()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsADeniedHeartbeatRecordAndDoesNotTakeOver(boolean reads) {
    StoreClient standby = standby("standby");
    quiesce();
    deny(standby, reads);
    holder.stop();
    long calls = standby.writes();
    world.run(5 * TTL_MILLIS);

    assertThat(leads(holder)).isTrue();
    assertThat(standby.denials).containsExactly(Optional.of("no access to " + SLOT));
    assertThat(standby.writes() - calls).isLessThan(12);
    assertThat(standby.spins()).isFalse();
  }

  @Test
  void reportsAHeartbeatRecordThatIsHiddenFromIt() {
    StoreClient standby = standby("standby");
    quiesce();
    standby
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it && it.election().equals(SLOT)
                ? Optional.of(new StoreEvent.Read(it.call(), Optional.empty(), world.server()))
                : Optional.empty());
    long writes = standby.writes();
    world.run(5 * TTL_MILLIS);

    assertThat(leads(holder)).isTrue();
    assertThat(standby.denials).singleElement().asString().contains("heartbeat record '" + SLOT);
    assertThat(standby.writes() - writes).isLessThan(15);
  }

  @Test
  void failsOverFastWhenTheLivenessLockIsFree() {
    var fast = new ElectionName("fast");
    world.locks().add(7L);
    holder.on(new StoreEvent.LockChanged(OptionalLong.of(7), Optional.empty()));
    holder.request(
        new Operation.Campaign(
            fast,
            new CandidateName("holder"),
            0,
            Revocation.ON_SUSPICION,
            List.of("db"),
            "",
            Bytes.EMPTY,
            false,
            0,
            true));
    StoreClient standby = open("standby");
    join(standby, fast);
    quiesce();
    assertThat(isQuiescent(fast)).isTrue();
    holder.stop();
    world.locks().clear();

    assertThat(millisUntil(() -> standby.holds().isPresent())).isLessThan(200);
    assertThat(heartbeat().ended()).isTrue();
  }

  @Test
  void aSingleAttemptIsRejectedWithoutAWriteWhileTheHolderLives() {
    quiesce();
    world.run(3 * TTL_MILLIS);
    StoreClient caller = open("caller");
    long request = caller.campaign("caller", 0, true);
    world.run(10);

    assertThat(caller.answer(request).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    assertThat(caller.writes()).isZero();
    long reads = caller.wire().reads();
    world.run(10 * RENEWAL_MILLIS);
    assertThat(caller.wire().reads() - reads).as("only its pings").isLessThanOrEqualTo(5);
  }

  @Test
  void aSingleAttemptReplacesADeadHolder() {
    quiesce();
    holder.stop();
    world.run(2 * TTL_MILLIS);
    StoreClient caller = open("caller");
    caller.campaign("caller", 0, true);

    assertThat(takeoverMillis(caller)).isBetween(TTL_MILLIS, TTL_MILLIS + 120);
  }

  @Test
  void anObserverOfAllElectionsSeesNoHeartbeatRecordAndWritesNothing() {
    quiesce();
    StoreClient observer = world.client("observer");
    observer.greet();
    observer.send(new ClientMessage.Observe(1, List.of(), Optional.empty()));
    world.run(3 * TTL_MILLIS);
    holder.stop();
    world.put(SLOT, Optional.empty());
    world.run(3 * TTL_MILLIS);

    assertThat(observer.all(ServerMessage.Resync.class))
        .singleElement()
        .satisfies(it -> assertThat(it.views()).hasSize(2));
    assertThat(observer.all(ServerMessage.Events.class)).isEmpty();
    assertThat(observer.writes()).isZero();
  }

  @Test
  void stopsReadingTheHeartbeatWhenTheObservationEnds() {
    quiesce();
    StoreClient observer = world.client("observer");
    observer.greet();
    observer.send(new ClientMessage.Observe(1, List.of(ELECTION), Optional.empty()));
    world.run(3 * TTL_MILLIS);
    observer.send(new ClientMessage.Unobserve(1));
    long reads = observer.wire().reads();
    world.run(3 * TTL_MILLIS);

    assertThat(observer.wire().reads()).isEqualTo(reads);
  }
}
