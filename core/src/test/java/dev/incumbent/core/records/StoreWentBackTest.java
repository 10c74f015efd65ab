package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S-1: a record that was deleted, or put back to what it once was. */
final class StoreWentBackTest {
  private final StoreWorld world = new StoreWorld();
  private final StoreClient one = world.client("one");
  private final StoreClient two = world.client("two");

  private void lead() {
    one.open();
    one.campaign("a");
    world.run(10);
    two.open();
    two.campaign("b");
    world.run(100);
  }

  private void operate(StoreClient operator, OperatorAct act) {
    operator.request(new Operation.Operate(StoreWorld.ELECTION, act));
    world.run(50);
  }

  /** Client two queries a leadership, which is then rolled back, and campaigns. */
  private void campaignAfterQueryAndRollback() {
    Optional<StoredRecord> before = world.stored();
    one.open();
    one.campaign("a");
    world.run(10);
    two.send(new ClientMessage.Read(1, new Query.Election(StoreWorld.ELECTION), false));
    world.run(10);
    one.stop();
    world.put(before);
    two.campaign("b");
    world.run(StoreWorld.TTL_MILLIS + 100);
  }

  @Test
  void s1_grantsAboveATokenThatOnlyAQueryHasSeen() {
    two.open();
    campaignAfterQueryAndRollback();
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s1_grantsAboveATokenThatAQueryHasSeenSinceItsOwnLeadership() {
    two.open();
    two.campaign("b");
    world.run(10);
    two.release(two.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    campaignAfterQueryAndRollback();
    assertThat(two.token()).isEqualTo(new FencingToken(3));
  }

  @ParameterizedTest(name = "only if vacant {0}, write {1}")
  @CsvSource({"false,DONE", "true,DONE", "false,LOST", "true,LOST"})
  void s2_withholdsAGrantThatWasInFlightWhenAQueryShowedAnothersLease(
      boolean once, StoreWire.Fate fate) {
    one.open();
    two.open();
    two.fate(StoreWire.Fate.DONE, fate);
    two.callsTake(200);
    long asked = two.campaign("b", 0, once);
    world.run(210);
    two.callsTake(1);
    one.campaign("a");
    world.run(10);
    two.send(new ClientMessage.Read(1, new Query.Election(StoreWorld.ELECTION), false));
    world.run(10);
    one.stop();
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);

    assertThat(two.events()).isEmpty();
    assertThat(two.answer(asked))
        .contains(once ? OperationResult.Failed.CONTENDED : new OperationResult.Done());
    world.run(StoreWorld.TTL_MILLIS / 2);
    if (once) {
      two.campaign("b", 0, true);
      world.run(50);
    }
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s10_aReadOfTheRolledBackRecordDoesNotResetTheAgeOfTheLostOne() {
    lead();
    one.stop();
    long lost = world.record().index();
    Failure readOnly = Failure.of(FailureCode.UNAVAILABLE, "read-only");
    two.wire()
        .rejects(call ->
            call instanceof StoreAction.CompareAndSet write
                ? Optional.of(new StoreEvent.Failed(write.call(), readOnly))
                : Optional.empty());
    world.put(Optional.empty());
    world.run(5_000);
    two.send(new ClientMessage.Read(1, new Query.Election(StoreWorld.ELECTION), true));

    ServerMessage.ReadAnswer answer = two.last(ServerMessage.ReadAnswer.class);
    assertThat(answer.index()).isEqualTo(lost);
    assertThat(answer.ageMillis().orElseThrow()).isGreaterThanOrEqualTo(5_000);
  }

  @Test
  void replacesAnEarlierCampaignThatARollbackBringsBack() {
    lead();
    Optional<StoredRecord> old = world.stored();
    two.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("b")));
    two.campaign("b", 7, false);
    world.run(50);
    world.put(old);
    world.run(100);

    assertThat(world.view().queue()).singleElement().matches(it -> it.priority() == 7);
  }

  @Test
  void keepsItsOtherWaitersInTheWriteThatEndsAnOrphan() {
    lead();
    two.campaign("c");
    world.run(50);
    Optional<StoredRecord> old = world.stored();
    two.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("c")));
    world.run(50);
    world.put(old);
    var b = new CandidateName("b");
    long update =
        two.request(new Operation.UpdateMetadata(StoreWorld.ELECTION, b, Bytes.utf8("x")));
    world.run(100);

    assertThat(two.answer(update)).contains(new OperationResult.Done());
    assertThat(world.view().queue()).singleElement().matches(it -> it.candidate().equals(b));
  }

  @Test
  void healingKeepsACompletedRunAndAPause() {
    lead();
    Optional<StoredRecord> old = world.stored();
    one.request(new Operation.RecordRun(StoreWorld.ELECTION, one.token(), 5_000));
    operate(two, new OperatorAct.Pause());
    world.put(old);
    world.run(100);
    assertThat(world.view().lastRun()).contains(new ElectionView.Run(one.token(), 5_000));
    assertThat(world.view().conditions().paused()).isTrue();
    assertThat(world.view().conditions().notes()).hasSize(1);
  }

  @Test
  void s1_idleCandidateRestoresACompletedRunThatItObserved() {
    one.open();
    one.campaign("a");
    world.run(10);
    FencingToken token = one.token();
    one.request(new Operation.RecordRun(StoreWorld.ELECTION, token, 5_000));
    one.release(token, EndReason.RESIGNED, Optional.empty());
    one.send(new ClientMessage.Observe(1, List.of(StoreWorld.ELECTION), Optional.empty()));
    world.run(StoreWorld.TTL_MILLIS);
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);
    one.campaign("a");
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(world.view().lastRun()).contains(new ElectionView.Run(token, 5_000));
  }

  @Test
  void healingKeepsAResumption() {
    lead();
    operate(two, new OperatorAct.Pause());
    Optional<StoredRecord> paused = world.stored();
    operate(two, new OperatorAct.Resume());
    world.put(paused);
    world.run(100);
    assertThat(world.view().conditions().paused()).isFalse();
  }

  @Test
  void healingKeepsAnOperatorsPauseFromAfterTheRollback() {
    lead();
    Optional<StoredRecord> old = world.stored();
    world.run(StoreWorld.TTL_MILLIS);
    one.stop();
    two.stop();
    world.put(old);
    StoreClient operator = world.client("operator");
    operator.open();
    operate(operator, new OperatorAct.Pause());
    one.resume();
    world.run(100);
    assertThat(one.logged).anyMatch(line -> line.contains("have been rolled back"));
    assertThat(world.view().conditions().paused()).isTrue();
  }

  @Test
  void healingKeepsALaterPauseOfAnOperatorWhoseClockIsBehind() {
    lead();
    Optional<StoredRecord> old = world.stored();
    operate(two, new OperatorAct.Pause());
    operate(two, new OperatorAct.Resume());
    operateAfterRollbackWithASlowClock(old, new OperatorAct.Pause());
    assertThat(world.view().conditions().paused()).isTrue();
  }

  @Test
  void healingKeepsALaterResumptionOfAnOperatorWhoseClockIsBehind() {
    lead();
    operate(two, new OperatorAct.Pause());
    Optional<StoredRecord> old = world.stored();
    world.run(StoreWorld.TTL_MILLIS);
    operateAfterRollbackWithASlowClock(old, new OperatorAct.Resume());
    assertThat(world.view().conditions().paused()).isFalse();
  }

  @Test
  void healingKeepsAPauseThatTheRolledBackRecordAlreadyHad() {
    lead();
    operate(two, new OperatorAct.Pause());
    Optional<StoredRecord> paused = world.stored();
    operate(two, new OperatorAct.Resume());
    operateAfterRollbackWithASlowClock(paused, new OperatorAct.Pause());
    assertThat(world.view().conditions().paused()).isTrue();
  }

  @Test
  void healingKeepsAResumptionThatTheRolledBackRecordAlreadyHad() {
    lead();
    operate(two, new OperatorAct.Pause());
    operate(two, new OperatorAct.Resume());
    Optional<StoredRecord> running = world.stored();
    operate(two, new OperatorAct.Pause());
    operateAfterRollbackWithASlowClock(running, new OperatorAct.Resume());
    assertThat(world.view().conditions().paused()).isFalse();
  }

  @Test
  void idleCandidateRestoresAPauseThatItObserved() {
    one.open();
    one.campaign("a");
    world.run(10);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    observePauseAndLoseTheRecord();
    assertThat(world.view().conditions().paused()).isTrue();
    one.campaign("a");
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(one.holds()).isEmpty();
  }

  @Test
  void observerWritesNothingButRestoresThePauseWhenItCampaigns() {
    createElection();
    one.open();
    observePauseAndLoseTheRecord();
    assertThat(one.writes()).isZero();
    one.campaign("a");
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(one.holds()).isEmpty();
    assertThat(world.view().conditions().paused()).isTrue();
  }

  @Test
  void observerRestoresThePauseWithARequestThatIsRejected() {
    createElection();
    one.open();
    observePauseAndLoseTheRecord();
    one.request(new Operation.RequestHandover(StoreWorld.ELECTION, new CandidateName("absent")));
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(world.view().conditions().paused()).isTrue();
  }

  @Test
  void observerForgetsALostPauseOnceAnOperatorResumes() {
    createElection();
    one.open();
    observePauseAndLoseTheRecord();
    StoreClient newcomer = world.client("newcomer");
    newcomer.open();
    newcomer.campaign("c");
    world.run(10);
    operate(newcomer, new OperatorAct.Resume());
    newcomer.close();
    one.campaign("a");
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(one.holds()).isPresent();
  }

  @Test
  void observerRestoresAResumptionAfterAnotherClientHasRestoredAnOlderPause() {
    createElection();
    two.open();
    operate(two, new OperatorAct.Pause());
    Optional<StoredRecord> paused = world.stored();
    one.open();
    one.send(new ClientMessage.Observe(1, List.of(StoreWorld.ELECTION), Optional.empty()));
    operate(two, new OperatorAct.Resume());
    world.run(StoreWorld.TTL_MILLIS);
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);
    world.put(paused);
    world.run(StoreWorld.TTL_MILLIS);

    one.campaign("a");
    world.run(2 * StoreWorld.TTL_MILLIS);

    assertThat(world.view().conditions().paused()).isFalse();
  }

  private void createElection() {
    StoreClient creator = world.client("creator");
    creator.open();
    creator.campaign("c");
    world.run(10);
    creator.close();
    world.run(10);
  }

  private void observePauseAndLoseTheRecord() {
    one.send(new ClientMessage.Observe(1, List.of(StoreWorld.ELECTION), Optional.empty()));
    two.open();
    operate(two, new OperatorAct.Pause());
    two.close();
    world.run(StoreWorld.TTL_MILLIS);
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);
  }

  private void operateAfterRollbackWithASlowClock(Optional<StoredRecord> old, OperatorAct act) {
    one.stop();
    two.stop();
    world.put(old);
    StoreClient operator = world.client("operator");
    operator.wallClockIsAhead(-60_000);
    operator.open();
    operate(operator, act);
    one.resume();
    world.run(100);
    assertThat(one.logged).anyMatch(line -> line.contains("have been rolled back"));
  }

  @Test
  void s1_recreatesADeletedRecord() {
    lead();
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(one.isValid()).as("the holder goes on").isTrue();
    assertThat(one.events()).hasSize(1);
    assertThat(world.record().lastToken()).isEqualTo(1);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(100);
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s1_reusesNoTokenAfterAVacantElectionsRecordIsDeleted() {
    lead();
    two.close();
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(100);
    world.put(Optional.empty());
    one.campaign("a");
    world.run(100);
    assertThat(one.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s1_grantsNoTokenAgainAfterTheRecordWasPutBack() {
    one.open();
    one.campaign("a");
    world.run(10);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    Optional<StoredRecord> old = world.stored();
    one.campaign("a");
    world.run(10);
    assertThat(one.token()).isEqualTo(new FencingToken(2));
    world.put(old);
    world.run(500);
    assertThat(one.events())
        .anyMatch(it -> it instanceof SessionEvent.Ended end && end.reason() == EndReason.RESTORED);
    assertThat(one.holds()).isEmpty();
    assertThat(world.view().history())
        .extracting(ElectionView.Past::reason)
        .contains(EndReason.RESTORED);
    one.campaign("a");
    world.run(50);
    assertThat(one.token()).isEqualTo(new FencingToken(3));
  }

  @Test
  void s2_waitsForTheLeaseThatItSawToRun() {
    one.open();
    one.campaign("a");
    world.run(10);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    Optional<StoredRecord> old = world.stored();
    one.campaign("a");
    world.run(10);
    two.open();
    two.campaign("b");
    world.run(100);
    one.stop();
    world.put(old);
    world.run(StoreWorld.TTL_MILLIS / 2);
    assertThat(two.holds()).as("while the lease that it saw may run").isEmpty();
    world.run(StoreWorld.TTL_MILLIS / 2 + 300);
    assertThat(two.token()).isEqualTo(new FencingToken(3));
  }

  @Test
  void leadershipThatTheRecordLostIsAPredecessor() {
    one.open();
    one.campaign("a");
    world.run(10);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    Optional<StoredRecord> old = world.stored();
    one.campaign("a");
    world.run(10);
    two.open();
    two.campaign("b");
    world.run(100);
    one.stop();
    world.put(old);
    world.run(2 * StoreWorld.TTL_MILLIS);
    SessionEvent.Granted granted = two.holds().orElseThrow();
    assertThat(granted.predecessors()).anyMatch(it -> it.token().equals(new FencingToken(2)));
  }

  @Test
  void l2_rejoinsEvenIfARestoredRecordListsItAsACandidate() {
    lead();
    Optional<StoredRecord> old = world.stored();
    two.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("b")));
    world.run(50);
    one.stop();
    world.put(old);
    world.run(10);
    long again = two.campaign("b");
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(two.answer(again)).contains(new OperationResult.Done());
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s2_restartsTheLeaseWaitWhenAWriteReusesAnObservedIndex() {
    lead();
    Optional<StoredRecord> old = world.stored();
    world.run(StoreWorld.TTL_MILLIS + StoreWorld.TTL_MILLIS / 2);
    long seen = world.record().index();
    two.stop();
    world.put(old);
    while (world.record().index() < seen) {
      world.run(1);
    }
    two.resume();
    world.run(100);
    assertThat(two.holds()).isEmpty();
    assertThat(one.isValid()).isTrue();
    assertThat(one.events()).hasSize(1);
  }
}
