package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * L-1 for a standby that is notified of a borrowed lock's withdrawal long before it can read it.
 */
final class StoreWithdrawalTest {
  private static final ElectionName OTHER = new ElectionName("other");
  private static final long LOCK = 7;
  private static final long RENEWAL_MILLIS = StoreWorld.TTL_MILLIS / 5;
  private static final long READ_MILLIS = 240;

  /** Two probe intervals, the grace period, and the calls of a takeover. */
  private static final long FAST_MILLIS = 190;

  enum Mode {
    ACTIVE,
    QUIESCENT,
    CARRIED,
    QUIESCENT_CARRIED
  }

  private final StoreWorld world = new StoreWorld();
  private final StoreClient leader;
  private final StoreClient standby;

  StoreWithdrawalTest() {
    world.saysThatItPushes(1_000);
    world.servedBy("first");
    leader = world.client("leader");
    standby = world.client("standby");
  }

  /** Ends shortly after a renewal, with the standby's reads of the other election slowed down. */
  private void start(Mode mode) {
    boolean isQuiescent = mode == Mode.QUIESCENT || mode == Mode.QUIESCENT_CARRIED;
    if (isQuiescent) {
      leader.sharesRenewals();
    }
    if (mode == Mode.CARRIED || mode == Mode.QUIESCENT_CARRIED) {
      standby.usesWatches();
    }
    join(leader, "leader", LOCK);
    join(standby, "standby", 8);
    world.run(14 * RENEWAL_MILLIS - world.nowMillis() % RENEWAL_MILLIS + 20);
    assertThat(world.record().quiescentHint().isPresent()).isEqualTo(isQuiescent);
    standby.wire().readsTake(OTHER, READ_MILLIS);
  }

  private void join(StoreClient client, String name, long lock) {
    client.open();
    world.locks().add(lock);
    client.on(new StoreEvent.LockChanged(OptionalLong.of(lock), Optional.empty(), true));
    for (ElectionName election : List.of(OTHER, ELECTION)) {
      client.request(
          new Operation.Campaign(
              election,
              new CandidateName(name),
              0,
              Revocation.ON_SUSPICION,
              List.of("db"),
              "",
              Bytes.EMPTY,
              false,
              0,
              true));
      world.run(20);
    }
  }

  private void delayWritesOfTheElection() {
    leader.callsTake(900);
    leader.request(
        new Operation.UpdateMetadata(
            ELECTION, new CandidateName("leader"), Bytes.copyOf(new byte[1])));
    leader.callsTake(1);
  }

  /** Only the other election's withdrawal is prompt. */
  private void reset() {
    delayWritesOfTheElection();
    world.locks().remove(LOCK);
    leader.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
  }

  private void crash() {
    leader.stop();
    world.locks().remove(LOCK);
  }

  private Optional<EndReason> end() {
    return world.record().endOf(new FencingToken(1));
  }

  @ParameterizedTest
  @EnumSource
  void l1_aNotifiedWithdrawalIsReadBeforeTheVerdict(Mode mode) {
    start(mode);
    reset();
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(end()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l1_aWithdrawalThatIsNotifiedDuringAnEarlierReadIsReadToo(Mode mode) {
    start(mode);
    standby.wire().readsTake(OTHER, 180);
    world.push(new StoreEvent.Changed(OTHER));
    world.run(100);
    reset();
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(end()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l1_aNewKeyCountsAsTheWithdrawalThatTheStandbyHasMissed(Mode mode) {
    start(mode);
    standby.wire().readsTake(OTHER, 1);
    delayWritesOfTheElection();
    world.locks().add(9L);
    // Without a backoff, one write replaces the key. A slow standby sees the same after two.
    leader.on(new StoreEvent.LockChanged(OptionalLong.of(9), Optional.empty()));
    world.locks().remove(LOCK);
    world.run(FAST_MILLIS);
    assertThat(end()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l1_aWithdrawalStillCountsIfTheOldSessionEndsAfterIt(Mode mode) {
    start(mode);
    standby.wire().readsTake(OTHER, 1);
    delayWritesOfTheElection();
    leader.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
    world.run(100); // The standby reads the withdrawal, and then finds the old key still held.
    world.locks().remove(LOCK);
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(end()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l1_aCrashWithoutNotificationsWaitsForNoRead(Mode mode) {
    start(mode);
    crash();
    world.run(FAST_MILLIS);
    assertThat(end()).contains(EndReason.CRASHED);
  }

  @ParameterizedTest
  @EnumSource
  void l1_theVerdictFollowsTheLastReadImmediately(Mode mode) {
    start(mode);
    crash();
    world.push(new StoreEvent.Changed(OTHER));
    world.run(READ_MILLIS);
    assertThat(end()).isEmpty();
    world.run(10);
    assertThat(end()).contains(EndReason.CRASHED);
  }

  @ParameterizedTest
  @EnumSource
  void l1_continuousNotificationsDelayAVerdictByTwoReadsAtMost(Mode mode) {
    start(mode);
    crash();
    for (int i = 0; i < FAST_MILLIS + 2 * READ_MILLIS; i++) {
      world.push(new StoreEvent.Changed(OTHER));
      world.run(1);
    }
    assertThat(end()).contains(EndReason.CRASHED);
  }

  @ParameterizedTest
  @EnumSource
  void l1_aLockThatIsRegainedWhileTheVerdictWaitsEndsNothing(Mode mode) {
    start(mode);
    standby.wire().readsTake(OTHER, 300);
    world.locks().remove(LOCK);
    world.push(new StoreEvent.Changed(OTHER));
    world.run(FAST_MILLIS);
    world.locks().add(LOCK);
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(end()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l1_anUnreadableRecordDoesNotBlockTheVerdict(Mode mode) {
    start(mode);
    crash();
    world.put(OTHER, Optional.of(new StoredRecord(1, 1, "", Bytes.copyOf(new byte[3]))));
    world.push(new StoreEvent.Changed(OTHER));
    world.run(READ_MILLIS + 10);
    assertThat(end()).contains(EndReason.CRASHED);
  }
}
