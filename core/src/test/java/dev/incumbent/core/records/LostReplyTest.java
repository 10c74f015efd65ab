package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A write takes effect, its reply is lost, and the next read does not show it. */
final class LostReplyTest {
  private static final int MAX_UNCONFIRMED = 16;
  private final StoreWorld world = new StoreWorld();

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    return client;
  }

  private static Operation metadata(String candidate, int bytes) {
    return new Operation.UpdateMetadata(
        StoreWorld.ELECTION, new CandidateName(candidate), Bytes.utf8("x".repeat(bytes)));
  }

  private static void assertNotRejected(StoreClient client, long asked) {
    assertThat(client.all(ServerMessage.RequestRefused.class)).isEmpty();
    if (client.firstAnswer(asked).orElseThrow() instanceof OperationResult.Failed failed) {
      assertThat(failed.failure().code())
          .as(failed.failure().message())
          .isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    }
  }

  /** Leaves a vacant record, and returns a successor of it that a rollback has discarded. */
  private Optional<StoredRecord> vacateAndRollBack() {
    StoreClient one = open("one");
    one.campaign("a");
    world.run(50);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    Optional<StoredRecord> replicated = world.stored();
    one.close();
    world.run(50);
    Optional<StoredRecord> discarded = world.stored();
    assertThat(discarded).isNotEqualTo(replicated);
    one.stop();
    world.put(replicated);
    return discarded;
  }

  private void loseReplyThenRead(StoreClient client, long asked, Optional<StoredRecord> stale) {
    world.run(3);
    assertThat(world.record().answerTo(client.session(), asked))
        .isNotInstanceOf(OperationResult.Failed.class);
    client.readsOnly(stale);
    world.run(60);
    client.readsWhatIsThere();
  }

  @Test
  void s9_doesNotRejectAWrittenRequestForTheSizeOfADiscardedRecord() {
    world.saysThatItTakes(65_536);
    world.saysThatReadsMayBeStale();
    StoreClient one = open("one");
    one.campaign("a");
    world.run(50);
    StoreClient two = open("two");
    two.campaign("b");
    world.run(100);
    for (int i = 0; world.record().neededBytes() < 65_536 - 8_000; i++) {
      one.campaign("filler" + i);
      world.run(100);
      one.request(metadata("filler" + i, 3_500));
      world.run(100);
    }
    world.run(100);
    Optional<StoredRecord> replicated = world.stored();
    two.readsOnly(replicated);
    long large = one.request(metadata("a", 4_000));
    world.run(5);
    assertThat(one.answer(large)).contains(new OperationResult.Done());
    Optional<StoredRecord> discarded = world.stored();
    one.stop();
    world.put(replicated);

    two.fate(StoreWire.Fate.LOST);
    long asked = two.request(metadata("b", 4_000));
    loseReplyThenRead(two, asked, discarded);
    world.run(1_000);

    assertNotRejected(two, asked);
  }

  @Test
  void s9_doesNotRejectAWrittenCampaignOnlyIfVacant() {
    world.saysThatReadsMayBeStale();
    Optional<StoredRecord> discarded = vacateAndRollBack();
    StoreClient two = open("two");
    two.fate(StoreWire.Fate.DONE, StoreWire.Fate.LOST);
    long asked = two.campaign("b", 0, true);
    loseReplyThenRead(two, asked, discarded);
    assertThat(world.record().lastToken()).isEqualTo(2);
    world.run(3_000);

    assertNotRejected(two, asked);
  }

  @Test
  void s9_appliesAWrittenCampaignOnce() {
    world.saysThatReadsMayBeStale();
    Optional<StoredRecord> discarded = vacateAndRollBack();
    StoreClient two = open("two");
    two.fate(StoreWire.Fate.DONE, StoreWire.Fate.LOST);
    long asked = two.campaign("b");
    loseReplyThenRead(two, asked, discarded);
    assertThat(world.record().lastToken()).isEqualTo(2);
    world.run(3_000);

    assertThat(world.record().lastToken())
        .as("%s %s", two.firstAnswer(asked), world.view().history())
        .isEqualTo(2);
  }

  @Test
  void s9_doesNotRejectAWrittenRemoval() {
    world.saysThatReadsMayBeStale();
    Optional<StoredRecord> discarded = vacateAndRollBack();
    StoreClient two = open("two");
    two.fate(StoreWire.Fate.DONE, StoreWire.Fate.LOST);
    long asked = two.request(new Operation.Remove(StoreWorld.ELECTION));
    world.run(3);
    assertThat(world.record().view()).isEmpty();
    two.readsOnly(discarded);
    world.run(60);
    two.readsWhatIsThere();
    world.run(3_000);

    assertNotRejected(two, asked);
  }

  /** No rollback: the write is dropped, another client wins and then crashes. */
  @Test
  void l8_freesTheNumberDuringAWatchAfterAnOrdinaryLostRace() {
    world.saysThatReadsMayBeStale();
    vacateAndRollBack();
    StoreClient three = open("three");
    StoreClient two = open("two");
    three.wallClockIsAhead(-3_000);
    two.fate(StoreWire.Fate.DONE, StoreWire.Fate.DROPPED);
    long asked = two.campaign("b", 0, true);
    world.run(2);
    three.campaign("c");
    world.run(5);
    assertThat(three.holds()).isPresent();
    three.stop();
    world.run(1_000);

    assertThat(two.firstAnswer(asked)).isPresent();
  }

  /** Reads are not stale. The first of many unanswered attempts arrives last. */
  @Test
  void s9_doesNotRejectARequestWhoseAttemptWasEvicted() {
    StoreClient one = open("one");
    one.campaign("a");
    world.run(50);
    StoreClient two = open("two");
    two.campaign("b");
    world.run(100);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(100);
    two.release(two.token(), EndReason.RESIGNED, Optional.empty());
    world.run(100);
    one.stop();
    List<StoreAction.CompareAndSet> held = new ArrayList<>();
    two.wire()
        .rejects(action -> {
          if (!(action instanceof StoreAction.CompareAndSet write)) {
            return Optional.empty();
          }
          held.add(write);
          FailureCode code =
              held.size() <= MAX_UNCONFIRMED + 1
                  ? FailureCode.OUTCOME_UNKNOWN
                  : FailureCode.UNAVAILABLE;
          return Optional.of(new StoreEvent.Failed(write.call(), Failure.of(code, "locked")));
        });
    long asked = two.campaign("again");
    for (int i = 0; i < 20_000 && held.size() <= MAX_UNCONFIRMED; i++) {
      world.run(1);
    }
    assertThat(world.set(held.getFirst())).isTrue();
    assertThat(world.record().hasAnswer(two.session(), asked)).isTrue();
    world.run(1_500);

    assertThat(two.all(ServerMessage.RequestRefused.class)).isEmpty();
  }

  @Test
  void l2_aLockCallThatWaitsAfterRaisingTheFloorRejoinsOnce() {
    world.servedBy("first");
    StoreClient caller = open("caller");
    caller.campaign("caller#lock", 0, true);
    world.run(20);
    // Nothing is granted for a lease after this failover, so the raise leaves the caller waiting.
    world.servedBy("second");
    caller.request(new Operation.RaiseFloor(StoreWorld.ELECTION, caller.token(), 7, "stale"));
    world.run(50);
    long writes = caller.writes();
    StoreClient other = open("other");
    other.campaign("b");
    world.run(StoreWorld.TTL_MILLIS / 2);
    other.release(other.token(), EndReason.RESIGNED, Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);

    assertThat(caller.holds()).isPresent();
    assertThat(caller.writes() - writes).isLessThan(10);
  }

  @Test
  void l2_postponesALockCallWhoseGrantTheMarkersNoLongerShow() {
    StoreClient caller = open("caller");
    StoreClient other = open("other");
    caller.fate(StoreWire.Fate.DONE, StoreWire.Fate.LOST);
    long asked = caller.campaign("caller#lock", 0, true);
    world.run(3);
    caller.stop();
    for (int i = 0; i < MAX_UNCONFIRMED; i++) {
      other.campaign("b");
      other.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("b")));
      world.run(20);
    }
    caller.resume();
    world.run(500);

    assertThat(caller.writes()).as("the campaign, and the end of its grant").isEqualTo(2);
    assertThat(caller.answer(asked)).contains(OperationResult.Failed.CONTENDED);
    caller.campaign("caller#lock", 0, true);
    world.run(50);
    assertThat(caller.holds()).isPresent();
  }
}
