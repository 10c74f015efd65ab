package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A storage whose reads may be as old as they like: only a write shows what is there. */
final class StoreStaleReadsTest {
  private static final CandidateName B = new CandidateName("b");

  private final StoreWorld world = new StoreWorld();
  private final StoreClient one;
  private final StoreClient two;

  StoreStaleReadsTest() {
    world.saysThatReadsMayBeStale();
    one = world.client("one");
    two = world.client("two");
  }

  private void lead() {
    one.open();
    one.campaign("a");
    world.run(50);
    two.open();
    two.campaign("b");
    world.run(100);
  }

  private ServerMessage.ReadAnswer read(StoreClient client, boolean stale) {
    client.send(new ClientMessage.Read(77, new Query.Election(StoreWorld.ELECTION), stale));
    world.run(10);
    return client.last(ServerMessage.ReadAnswer.class);
  }

  @Test
  void s10_marksNoReadAsLinearizableAndReportsItsMaximumAge() {
    lead();
    StoreClient reader = world.client("reader");
    reader.greet();
    for (boolean stale : List.of(false, true)) {
      assertThat(read(one, stale).linearizable()).isFalse();
      assertThat(read(one, stale).ageMillis().orElseThrow())
          .isLessThan(StoreWorld.TTL_MILLIS / 5 + 50);
      assertThat(read(reader, stale).linearizable()).isFalse();
      assertThat(read(reader, stale).ageMillis()).as("that of one who never wrote").isEmpty();
    }
    one.stop();
    two.readsOnlyWhatIsThereNow();
    world.run(500);
    assertThat(read(two, true).ageMillis().orElseThrow()).isGreaterThan(500);
  }

  /** After a conflict, an idle client accepts an older record, which may be a restored one. */
  @Test
  void s10_reportsNoAgeForARecordThatLacksItsLastWrite() {
    one.open();
    one.campaign("a");
    world.run(50);
    Optional<StoredRecord> old = world.stored();
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    long written = world.record().index();
    two.open();
    two.campaign("b");
    world.run(50);
    one.readsOnly(old);
    one.campaign("a");
    one.fate(StoreWire.Fate.DONE, StoreWire.Fate.UNAVAILABLE);
    world.run(10);
    one.send(new ClientMessage.Observe(1, List.of(StoreWorld.ELECTION), Optional.empty()));
    world.run(StoreWorld.TTL_MILLIS);

    for (boolean stale : List.of(false, true)) {
      assertThat(read(one, stale).index()).isLessThan(written);
      assertThat(read(one, stale).ageMillis()).isEmpty();
    }
  }

  @Test
  void s10_showsNothingOlderThanWhatItHasWritten() {
    lead();
    two.readsOnly(Optional.empty());
    Answer.Elections shown = (Answer.Elections) read(two, false).answer();
    assertThat(shown.views()).singleElement().extracting(ElectionView::holder).isNotNull();
  }

  /** Nothing is written anew, and nobody waits for a lease that nobody has. */
  @Test
  void s1_doesNotMistakeAStaleReadForARollback() {
    one.open();
    one.campaign("a");
    world.run(50);
    Optional<StoredRecord> old = world.stored();
    two.open();
    two.campaign("b");
    world.run(100);
    two.readsOnly(old);
    long writes = two.writes();
    world.run(StoreWorld.TTL_MILLIS / 2);
    assertThat(two.writes()).as("attempts of one who waits").isEqualTo(writes);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    two.readsWhatIsThere();
    world.run(200);
    assertThat(two.token()).isEqualTo(new FencingToken(2));
    assertThat(two.logged).isEmpty();
    assertThat(one.logged).isEmpty();
  }

  /** The ignored read raises the floor, but does not make the current record look rolled back. */
  @Test
  void s1_grantsAboveATokenThatAnIgnoredReadShowedFromALostHistory() {
    lead();
    two.stop();
    Optional<StoredRecord> replicated = world.stored();
    one.stop();
    StoreClient three = world.client("three");
    three.open();
    three.campaign("c");
    world.run(2 * StoreWorld.TTL_MILLIS);
    assertThat(three.token()).isEqualTo(new FencingToken(2));
    three.stop();
    Optional<StoredRecord> lost = world.stored();
    world.put(replicated);
    one.resume();
    two.resume();
    world.run(StoreWorld.TTL_MILLIS);

    two.readsOnly(lost);
    world.run(100);
    two.readsWhatIsThere();
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(200);

    assertThat(two.token()).isEqualTo(new FencingToken(3));
    assertThat(two.logged).isEmpty();
  }

  @Test
  void s2_takesNothingFromAHolderWhoseRenewalsItDoesNotRead() {
    lead();
    two.readsOnlyWhatIsThereNow();
    world.run(4 * StoreWorld.TTL_MILLIS);
    assertThat(one.isValid()).isTrue();
    assertThat(two.holds()).isEmpty();
    one.stop();
    two.readsWhatIsThere();
    world.run(StoreWorld.TTL_MILLIS / 2);
    assertThat(two.holds()).as("before a whole lease was watched").isEmpty();
    world.run(StoreWorld.TTL_MILLIS + 1_500);
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  /** After another client's write, a renewal fails until a read is current. */
  @Test
  void leaderWithAShortLeaseReadsOftenAfterAConflict() {
    one.greet();
    one.send(new ClientMessage.Attach(one.session(), 1, 0));
    one.send(new ClientMessage.Open(one.session(), 1, 500, "one"));
    world.run(10);
    one.campaign("a");
    world.run(10);
    one.readsOnlyWhatIsThereNow();
    two.open();
    two.campaign("b");
    world.run(10);
    long reads = one.wire().reads();

    long renewal = one.renew();
    world.run(300);

    assertThat(one.wire().reads() - reads).isBetween(15L, 40L);
    assertThat(one.renewed()).isLessThan(renewal);
    one.readsWhatIsThere();
    world.run(20);
    assertThat(one.renewed()).isEqualTo(renewal);
  }

  /** The holder's next write shows that its record is gone. */
  @Test
  void s1_recreatesARecordThatAWriteFoundMissing() {
    lead();
    world.put(Optional.empty());
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(one.isValid()).isTrue();
    assertThat(world.record().lastToken()).isEqualTo(1);
    assertThat(one.logged).anyMatch(line -> line.contains("was rolled back"));
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(StoreWorld.TTL_MILLIS + 500);
    assertThat(two.token()).isEqualTo(new FencingToken(2));
  }

  @Test
  void s2_grantsNothingWithTheWriteThatRevealsARollback() {
    one.open();
    one.campaign("a");
    world.run(50);
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    Optional<StoredRecord> vacant = world.stored();
    one.campaign("a");
    world.run(50);
    two.open();
    two.campaign("b");
    world.run(100);
    one.stop();
    world.put(vacant);
    two.request(new Operation.UpdateMetadata(StoreWorld.ELECTION, B, Bytes.utf8("text")));
    world.run(StoreWorld.TTL_MILLIS / 2);
    assertThat(two.logged).anyMatch(line -> line.contains("was rolled back"));
    assertThat(two.holds()).as("while the lease that it saw may run").isEmpty();
    world.run(StoreWorld.TTL_MILLIS / 2 + 500);
    assertThat(two.token()).isEqualTo(new FencingToken(3));
  }

  /** What it reads says that there is no such leadership. */
  @Test
  void s10_refusesNothingByWhatItReads() {
    lead();
    two.readsOnlyWhatIsThereNow();
    one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    one.campaign("a");
    StoreClient three = world.client("three");
    three.open();
    three.campaign("c");
    world.run(1_000);
    FencingToken now = new FencingToken(world.record().lastToken());
    assertThat(now.value()).isGreaterThan(1);
    long asked = two.request(new Operation.Revoke(StoreWorld.ELECTION, now));
    world.run(100);
    assertThat(two.answer(asked)).isEmpty();
    two.readsWhatIsThere();
    world.run(1_500);
    assertThat(two.answer(asked)).contains(new OperationResult.Noted(now));
  }

  @Test
  void s9_waitsForAReadOfItsOwnWriteWhoseReplyWasLost() {
    lead();
    Optional<StoredRecord> old = world.stored();
    one.readsOnly(old);
    one.fate(StoreWire.Fate.LOST);
    long asked = one.release(one.token(), EndReason.RESIGNED, Optional.empty());
    world.run(300);
    one.readsWhatIsThere();
    world.run(1_500);
    assertThat(one.answer(asked)).contains(new OperationResult.Done());
    assertThat(one.events().stream().filter(SessionEvent.Ended.class::isInstance)).hasSize(1);
  }

  /** Returns the versions that the leader wrote, and that a rollback has then discarded. */
  private List<Optional<StoredRecord>> rollBackUnseenRenewals(int count) {
    lead();
    Optional<StoredRecord> replicated = world.stored();
    two.readsOnly(replicated);
    List<Optional<StoredRecord>> discarded = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      one.renew();
      world.run(5);
      discarded.add(world.stored());
    }
    one.stop();
    world.put(replicated);
    return discarded;
  }

  private long updateAndLoseTheReply() {
    two.fate(StoreWire.Fate.LOST);
    long asked =
        two.request(new Operation.UpdateMetadata(StoreWorld.ELECTION, B, Bytes.utf8("text")));
    world.run(5);
    assertThat(world.record().hasAnswer(two.session(), asked)).isTrue();
    return asked;
  }

  /** Such a read looks like a lost race, although the write has taken effect. */
  @Test
  void s9_doesNotRejectAWrittenRequestAfterAReadFromBeforeARollback() {
    Optional<StoredRecord> discarded = rollBackUnseenRenewals(1).getFirst();
    long asked = updateAndLoseTheReply();
    two.readsOnly(discarded);
    world.run(StoreWorld.CALL_TIMEOUT.toMillis() + 200);

    world.away(true);
    world.run(StoreWorld.CALL_TIMEOUT.toMillis() + 100);

    assertThat(two.all(ServerMessage.RequestRefused.class)).isEmpty();
    assertOutcomeIsUnknown(asked);
  }

  /** The client would send a postponed request again, under a new number. */
  @Test
  void s9_doesNotPostponeAWrittenRequestAfterReadsFromBeforeARollback() {
    List<Optional<StoredRecord>> discarded = rollBackUnseenRenewals(15);
    long asked = updateAndLoseTheReply();
    for (Optional<StoredRecord> version : discarded) {
      two.readsOnly(version);
      world.run(100);
    }

    assertOutcomeIsUnknown(asked);
  }

  private void assertOutcomeIsUnknown(long asked) {
    assertThat(two.firstAnswer(asked).orElseThrow())
        .isInstanceOfSatisfying(
            OperationResult.Failed.class,
            it -> assertThat(it.failure().code()).isEqualTo(FailureCode.OUTCOME_UNKNOWN));
  }
}
