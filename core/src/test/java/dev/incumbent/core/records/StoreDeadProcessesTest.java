package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** L-1 and L-4: what dead processes leave in a record blocks an election for a bounded time. */
final class StoreDeadProcessesTest {
  private static final long TURN = 100;
  private static final long FEW_POLLS = 3 * StoreWorld.POLL_MILLIS;
  private static final Operation REMOVE = new Operation.Remove(ELECTION);
  private static final OperationResult DONE = new OperationResult.Done();

  private final StoreWorld world = new StoreWorld();

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    return client;
  }

  private StoreClient join(String name) {
    return join(name, 0, 0);
  }

  private StoreClient join(String name, int metadataBytes, long lockDelayMillis) {
    StoreClient client = open(name);
    client.request(campaign(name, metadataBytes, lockDelayMillis));
    world.run(10);
    return client;
  }

  private static Operation campaign(String name, int metadataBytes, long lockDelayMillis) {
    Bytes metadata = Bytes.copyOf(new byte[metadataBytes]);
    return new Operation.Campaign(
        ELECTION,
        new CandidateName(name),
        0,
        Revocation.AFTER_LEASE,
        List.of(),
        "",
        metadata,
        false,
        lockDelayMillis);
  }

  private void deadWaiters(int number) {
    for (int i = 0; i < number; i++) {
      join("dead " + i).stop();
    }
  }

  private StoreClient call() {
    StoreClient caller = open("caller");
    caller.campaign("caller", 0, true);
    world.run(FEW_POLLS);
    return caller;
  }

  private Answer.Liveness liveness(StoreClient reader) {
    reader.send(new ClientMessage.Read(1, new Query.Election(ELECTION), false));
    world.run(5);
    Answer answer = reader.last(ServerMessage.ReadAnswer.class).answer();
    return ((Answer.Elections) answer).liveness().getFirst();
  }

  @Test
  void l4_allDeadWaitersTogetherCostTwoTurnsAndTheLiveKeepTheirOrder() {
    StoreClient holder = join("holder");
    deadWaiters(12);
    StoreClient first = join("first");
    deadWaiters(12);
    StoreClient second = join("second");
    holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
    world.run(2 * TURN + StoreWorld.POLL_MILLIS);
    assertThat(first.holds()).isPresent();
    first.release(first.token(), EndReason.RESIGNED, Optional.empty());
    world.run(2 * TURN + FEW_POLLS);
    assertThat(second.holds()).isPresent();
    assertThat(world.view().queue()).isEmpty();
  }

  @Test
  void queueFullOfDeadWaitersAdmitsANewcomerAndKeepsTheLive() {
    StoreClient holder = join("holder");
    StoreClient live = join("live");
    deadWaiters(98);
    StoreClient newcomer = join("newcomer");
    world.run(TURN + FEW_POLLS);
    assertThat(newcomer.answer(1)).contains(DONE);
    assertThat(world.record().turns()).containsExactly(live.session(), newcomer.session());
    assertThat(holder.isValid()).isTrue();
  }

  @Test
  void recordFullOfDeadWaitersMetadataAdmitsEveryNewcomer() {
    world.saysThatItTakes(StoreCapabilities.LEAST_BODY_BYTES);
    world.takes(StoreCapabilities.LEAST_BODY_BYTES);
    join("holder");
    for (int i = 0; i < 20; i++) {
      StoreClient newcomer = join("newcomer " + i, 4_096, 0);
      world.run(TURN + FEW_POLLS);
      assertThat(newcomer.answer(1)).contains(DONE);
      newcomer.stop();
    }
  }

  @Test
  void queueFullOfLiveWaitersStillRejects() {
    StoreClient crowd = join("holder");
    StoreClient waiters = open("waiters");
    for (int i = 0; i < 99; i++) {
      waiters.campaign("waiter " + i);
      world.run(5);
    }
    StoreClient newcomer = join("newcomer");
    world.run(TURN + FEW_POLLS);
    assertThat(newcomer.answer(1).orElseThrow().toString()).contains("REJECTED", "candidates");
    assertThat(world.view().queue()).hasSize(99);
    assertThat(crowd.isValid()).isTrue();
  }

  @Test
  void l1_callerWatchesAFullLeaseOfAnOverdueHolderAndLeads() {
    StoreClient holder = join("holder");
    deadWaiters(5);
    holder.stop();
    assertThat(call().answer(1).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    world.run(10 * TTL_MILLIS);
    StoreClient caller = call();
    world.run(TTL_MILLIS - 2 * FEW_POLLS);
    assertThat(world.record().heldBy(holder.session())).as("before a full lease").isPresent();
    world.run(2 * TURN + 2 * FEW_POLLS);
    assertThat(caller.holds()).isPresent();
  }

  @Test
  void l8_watchKeepsNoSequenceNumberAndCostsOnlyItsPolls() {
    join("holder").stop();
    world.run(2 * TTL_MILLIS);
    StoreClient caller = call();
    assertThat(caller.firstAnswer(1)).contains(OperationResult.Failed.WATCHING);
    long reads = caller.wire().reads();

    world.run(TTL_MILLIS / 2);

    assertThat(caller.writes()).isZero();
    assertThat(caller.wire().reads() - reads)
        .isLessThanOrEqualTo(TTL_MILLIS / 2 / StoreWorld.POLL_MILLIS);
    world.run(TTL_MILLIS / 2);
    assertThat(caller.answer(1)).contains(DONE);
  }

  @Test
  void l8_removalFreesItsSequenceNumberToo() {
    join("holder").stop();
    world.run(TTL_MILLIS / 2);
    StoreClient operator = open("operator");
    operator.request(REMOVE);
    world.run(FEW_POLLS);
    assertThat(operator.firstAnswer(1)).contains(OperationResult.Failed.WATCHING);

    world.run(TTL_MILLIS);

    assertThat(operator.answer(1)).contains(DONE);
  }

  @Test
  void watchEndsWithinATtlIfItsRequestDoesNotReturn() {
    join("holder", 0, 100 * TTL_MILLIS).stop();
    world.run(2 * TTL_MILLIS);
    StoreClient caller = call();
    caller.abandonWatches();
    world.run(TTL_MILLIS + FEW_POLLS);
    long reads = caller.wire().reads();

    world.run(TTL_MILLIS / 2);

    assertThat(caller.wire().reads() - reads).as("at most an idle session's").isLessThan(3);
  }

  @Test
  void s2_timestampOfALiveHolderWithASlowClockEndsNothing() {
    StoreClient holder = world.client("holder");
    holder.wallClockIsAhead(-100 * TTL_MILLIS);
    holder.open();
    holder.campaign("holder");
    world.run(20);
    StoreClient caller = call();
    StoreClient operator = open("operator");
    operator.request(REMOVE);
    world.run(TTL_MILLIS / 5 + FEW_POLLS);
    assertThat(caller.answer(1).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    assertThat(operator.answer(1).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    assertThat(liveness(caller).stalled()).as("after it saw a renewal").isFalse();
    world.run(3 * TTL_MILLIS);
    assertThat(holder.isValid()).isTrue();
  }

  @Test
  void l1_callerWatchesOutALockDelayThatNoProcessStayedFor() {
    join("holder", 0, 500).stop();
    world.run(2 * TTL_MILLIS);
    StoreClient first = call();
    world.run(TTL_MILLIS + FEW_POLLS);
    assertThat(first.answer(1).orElseThrow()).isInstanceOf(OperationResult.Failed.class);
    first.close();
    world.run(1_000);
    StoreClient second = call();
    world.run(500 - 2 * FEW_POLLS);
    assertThat(second.holds()).as("before the full delay").isEmpty();
    world.run(3 * FEW_POLLS);
    assertThat(second.holds()).isPresent();
  }

  @Test
  void l1_callerReplacesADeadHolderOfAnEarlierVersion() {
    StoreClient holder = join("holder");
    holder.stop();
    RecordEntry.Writer earlier =
        new RecordEntry.Writer(holder.session(), TTL_MILLIS, "holder", 0, Map.of());
    RecordState renewed =
        world
            .record()
            .apply(new RecordEntry(earlier, 1, 2, 0, true, List.of(), List.of(), List.of()))
            .after();
    world.put(Optional.of(new StoredRecord(77, 1, "holder", renewed.encode())));
    world.run(2 * TTL_MILLIS);
    assertThat(liveness(open("reader")).renewalAgeMillis()).isEmpty();
    StoreClient caller = call();
    world.run(TTL_MILLIS + FEW_POLLS);
    assertThat(caller.holds()).isPresent();
  }

  @Test
  void callerThatClosesDoesNotWaitForItsWatch() {
    join("holder").stop();
    world.run(2 * TTL_MILLIS);
    StoreClient caller = call();
    caller.close();
    world.run(FEW_POLLS);
    assertThat(caller.all(ServerMessage.SessionGone.class)).hasSize(1);
  }

  @Test
  void readShowsTheAgeOfTheLastRenewal() {
    StoreClient holder = join("holder");
    StoreClient reader = open("reader");
    world.run(2 * TTL_MILLIS);
    assertThat(liveness(reader).renewalAgeMillis().getAsLong()).isLessThan(TTL_MILLIS / 4);
    assertThat(liveness(reader).stalled()).isFalse();
    holder.stop();
    world.run(2 * TTL_MILLIS);
    assertThat(liveness(reader).renewalAgeMillis().getAsLong())
        .isBetween(2 * TTL_MILLIS, 3 * TTL_MILLIS);
    assertThat(liveness(reader).stalled()).isTrue();
  }

  @Test
  void renewalThatReusesAnIndexAfterARollbackIsNotShownAsOld() {
    StoreClient holder = join("holder");
    Optional<StoredRecord> backup = world.stored();
    world.run(3 * TTL_MILLIS);
    StoreClient operator = open("operator");
    operator.request(new Operation.Operate(ELECTION, new OperatorAct.Resume()));
    world.run(10);
    long index = world.record().index();
    world.put(backup);
    world.run(TTL_MILLIS);

    while (world.record().index() <= index) {
      assertThat(holder.isValid()).isTrue();
      assertThat(liveness(operator).stalled()).isFalse();
      world.run(TTL_MILLIS / 20);
    }
  }

  @Test
  void l1_operatorWatchesOutTheLeaseThatItRevoked() {
    StoreClient holder = join("holder");
    holder.stop();
    StoreClient operator = open("operator");
    operator.request(new Operation.Operate(ELECTION, new OperatorAct.Pause()));
    operator.request(new Operation.Revoke(ELECTION, holder.token()));
    world.run(TTL_MILLIS - FEW_POLLS);
    assertThat(world.view().holder()).as("before a full lease").isPresent();
    world.run(2 * FEW_POLLS);
    assertThat(world.view().holder()).isEmpty();
    long reads = operator.wire().reads();
    world.run(TTL_MILLIS);
    assertThat(operator.wire().reads()).as("it stops watching").isEqualTo(reads);
  }

  @Test
  void l1_removalWatchesOutADeadHolderAndDeadWaiters() {
    StoreClient holder = join("holder");
    deadWaiters(3);
    holder.stop();
    world.run(TTL_MILLIS / 2);
    StoreClient operator = open("operator");
    operator.request(REMOVE);
    world.run(2 * TTL_MILLIS);
    assertThat(operator.answer(1)).as("before the waiters had a TTL to rejoin").isEmpty();
    world.run(2 * TURN + FEW_POLLS);
    assertThat(operator.answer(1)).contains(DONE);
    assertThat(world.record().view()).isEmpty();
  }

  private StoreClient waiterOfAPausedElection() {
    StoreClient holder = join("holder");
    StoreClient waiter = join("waiter");
    holder.request(new Operation.Operate(ELECTION, new OperatorAct.Pause()));
    holder.close();
    world.run(FEW_POLLS);
    return waiter;
  }

  @Test
  void removalIsRejectedWhenAWaiterRejoins() {
    StoreClient waiter = waiterOfAPausedElection();
    StoreClient operator = open("operator");
    operator.request(REMOVE);
    world.run(2 * FEW_POLLS);
    assertThat(operator.answer(1).orElseThrow().toString()).contains("REJECTED");
    assertThat(world.record().turns()).containsExactly(waiter.session());
  }

  @Test
  void removalIsAbandonedWhenTheOperatorClosesDuringTheRollCall() {
    waiterOfAPausedElection().stop();
    StoreClient operator = open("operator");
    operator.request(REMOVE);
    world.run(FEW_POLLS);
    operator.close();
    world.run(2 * TTL_MILLIS);
    assertThat(operator.all(ServerMessage.SessionGone.class)).hasSize(1);
    assertThat(world.view().conditions().paused()).isTrue();
  }
}
