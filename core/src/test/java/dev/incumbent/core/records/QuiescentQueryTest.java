package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionView;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What queries report about quiescent leaders, in virtual time. */
final class QuiescentQueryTest extends QuiescentWorld {
  private static final Query ONE = new Query.Election(ELECTION);

  private final StoreClient standby = standby("standby");
  private final StoreClient reader = world.client("reader");

  @BeforeEach
  void becomeQuiescent() {
    reader.greet();
    quiesce();
    world.run(5 * TTL_MILLIS);
  }

  private ServerMessage ask(StoreClient client, Query query, boolean stale) {
    client.told.removeIf(it -> it instanceof ServerMessage.ReadAnswer);
    client.send(new ClientMessage.Read(1, query, stale));
    world.run(50);
    return client.told.stream()
        .filter(
            it -> it instanceof ServerMessage.ReadAnswer || it instanceof ServerMessage.ReadFailed)
        .reduce((_, second) -> second)
        .orElseThrow();
  }

  private Answer.Elections answer(StoreClient client, Query query, boolean stale) {
    return (Answer.Elections) ((ServerMessage.ReadAnswer) ask(client, query, stale)).answer();
  }

  private Answer.Liveness liveness(StoreClient client) {
    return answer(client, ONE, false).liveness().getFirst();
  }

  private static void assertAlive(Answer.Liveness liveness) {
    assertThat(liveness.renewalAgeMillis().orElseThrow()).isBetween(0L, RENEWAL_MILLIS);
    assertThat(liveness.stalled()).isFalse();
  }

  @Test
  void everyClientTakesTheAgeFromTheHeartbeatAndShowsTheRealTtl() {
    for (StoreClient client : world.clients()) {
      assertAlive(liveness(client));
      ElectionView view = answer(client, ONE, false).views().getFirst();
      assertThat(view.holder().orElseThrow().ttlMillis()).isEqualTo(TTL_MILLIS);
    }
  }

  @Test
  void theHolderAndItsStandbyKnowWhatIsLeftOfTheLease() {
    for (StoreClient client : new StoreClient[] {holder, standby}) {
      Answer.Elections stale = answer(client, ONE, true);
      assertThat(stale.leaseLeftMillis().getFirst())
          .isBetween(TTL_MILLIS - RENEWAL_MILLIS, TTL_MILLIS);
      assertAlive(stale.liveness().getFirst());
    }
  }

  @Test
  void aStaleAnswerReportsTheRecordsAge() {
    var reply = (ServerMessage.ReadAnswer) ask(standby, ONE, true);

    assertThat(reply.ageMillis().orElseThrow()).isGreaterThan(5 * TTL_MILLIS);
  }

  @Test
  void aStaleQueryReadsTheHeartbeatOfARecordThatIsNoLongerFollowed() {
    StoreClient caller = open("caller");
    caller.campaign("caller", 0, true);
    world.run(20);

    assertAlive(answer(caller, ONE, true).liveness().getFirst());
  }

  @Test
  void aHeartbeatRecordCannotBeDeletedAsAnElection() {
    StoreClient operator = open("operator");
    long request = operator.request(new Operation.Remove(SLOT));
    world.run(20);

    assertThat(operator.answer(request).orElseThrow().toString()).contains("NOT_FOUND");
    assertThat(operator.writes()).isZero();
  }

  @Test
  void anElectionNamedLikeAHeartbeatRecordIsListed() {
    join(open("named"), SLOT);
    quiesce();
    Answer.Elections all = answer(reader, new Query.Elections("", "", 10), false);

    assertThat(all.views())
        .extracting(ElectionView::election)
        .containsExactly(SLOT, ELECTION, OTHER);
    all.liveness().forEach(QuiescentQueryTest::assertAlive);
  }

  @Test
  void aListingReadsTheHeartbeatOnceAndDoesNotShowIt() {
    long reads = reader.wire().reads();
    Answer.Elections all = answer(reader, new Query.Elections("", "", 10), false);

    assertThat(all.views()).extracting(ElectionView::election).containsExactly(ELECTION, OTHER);
    all.liveness().forEach(QuiescentQueryTest::assertAlive);
    assertThat(reader.wire().reads() - reads).isEqualTo(world.names().size() + 1);
    assertThat(answer(reader, new Query.Election(SLOT), false).views()).isEmpty();
    assertThat(answer(reader, new Query.Elections("", "", 1), false).views()).hasSize(1);
  }

  @Test
  void aDeadHolderIsStalledAfterItsRealTtl() {
    holder.stop();
    standby.stop();
    world.run(TTL_MILLIS);

    assertThat(liveness(reader).stalled()).isTrue();
  }

  @Test
  void aHeartbeatFromAFastClockAgesFromItsFirstReading() {
    holder.wallClockIsAhead(3_600_000);
    world.run(RENEWAL_MILLIS);
    holder.stop();
    standby.stop();
    assertAlive(liveness(reader));
    world.run(TTL_MILLIS);

    assertThat(liveness(reader).stalled()).isTrue();
  }

  @Test
  void failsIfTheHeartbeatCannotBeRead() {
    deny(reader, true);

    assertThat(ask(reader, ONE, false)).isInstanceOf(ServerMessage.ReadFailed.class);
  }

  @Test
  void failsForAMissingHeartbeatUntilTheStoredTtlHasPassed() {
    holder.stop();
    standby.stop();
    world.put(SLOT, Optional.empty());

    assertThat(ask(reader, ONE, false).toString()).contains(SLOT + "', which renews election");
    reader.wallClockIsAhead(QuiescentHint.STORED_TTL_MILLIS);
    assertThat(liveness(reader).stalled()).isTrue();
  }

  @Test
  void ignoresTheHeartbeatsOfAnotherEpoch() {
    holder.stop();
    standby.stop();
    put(SLOT, new Heartbeat(1, 1, 0, reader.clock().wallMillis(), false));

    assertThat(liveness(reader).stalled()).isTrue();
  }

  @Test
  void readsTheRecordAgainIfTheChainHasRestartedInBetween() {
    reader.send(new ClientMessage.Read(1, ONE, false));
    reader.stop();
    world.run(5);
    holder.on(new StoreEvent.Resubscribed());
    quiesce();
    reader.resume();
    world.run(20);

    var answer = (Answer.Elections) reader.last(ServerMessage.ReadAnswer.class).answer();
    assertAlive(answer.liveness().getFirst());
  }

  @Test
  void aListingNamesTheElectionsWhoseHeartbeatIsDenied() {
    reader
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it && it.election().equals(SLOT)
                ? Optional.of(StoreListingsTest.denial(it))
                : Optional.empty());
    Answer.Elections all = answer(reader, new Query.Elections(ELECTION.value(), "", 10), false);

    assertThat(all.views()).isEmpty();
    assertThat(all.unreadable()).containsOnlyKeys(ELECTION).containsValue("no access to " + SLOT);
  }

  @Test
  void aListingNamesTheElectionsWhoseHeartbeatIsMissing() {
    holder.stop();
    standby.stop();
    world.put(SLOT, Optional.empty());

    assertThat(answer(reader, new Query.Elections("", "", 10), false).unreadable())
        .containsOnlyKeys(ELECTION, OTHER);
  }
}
