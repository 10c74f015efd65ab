package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.store.StoredRecord;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** S-2 for a client that has seen a lease only in a query. */
final class QueriedLeaseTest {
  private final StoreWorld world = new StoreWorld();

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    return client;
  }

  private StoreClient lead(String name) {
    StoreClient client = open(name);
    client.campaign(name);
    world.run(10);
    return client;
  }

  private void release(StoreClient client) {
    client.release(client.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
  }

  private static void query(StoreWorld world, StoreClient client) {
    client.send(new ClientMessage.Read(1, new Query.Election(ELECTION), false));
    world.run(10);
  }

  /** The time until the client leads. With {@code onlyIfVacant}, it tries every 50 ms. */
  private long millisToLead(StoreClient client, boolean onlyIfVacant) {
    long start = world.nowMillis();
    client.campaign("b", 0, onlyIfVacant);
    world.run(50);
    while (client.holds().isEmpty() && world.nowMillis() - start < 3 * TTL_MILLIS) {
      if (onlyIfVacant) {
        client.campaign("b", 0, true);
      }
      world.run(50);
    }
    return world.nowMillis() - start;
  }

  @ParameterizedTest(name = "stale reads {0}, has led {1}, only if vacant {2}")
  @CsvSource({
    "false,false,false", "false,false,true", "false,true,false", "false,true,true",
    "true,false,false", "true,false,true", "true,true,false", "true,true,true"
  })
  void s2_waitsForAQueriedLeaseThatWasRolledBack(boolean stale, boolean hasLed, boolean once) {
    if (stale) {
      world.saysThatReadsMayBeStale();
    }
    StoreClient client = hasLed ? lead("b") : open("b");
    if (hasLed) {
      release(client);
    }
    Optional<StoredRecord> backup = world.stored();
    StoreClient holder = lead("a");
    query(world, client);
    holder.stop();
    world.put(backup);

    assertThat(millisToLead(client, once)).isBetween(TTL_MILLIS, TTL_MILLIS + 300);
    assertThat(client.token().value()).isGreaterThan(holder.token().value());
  }

  @Test
  void s2_aQueryOfTheRestoredRecordDoesNotEraseTheLease() {
    StoreClient client = open("b");
    StoreClient holder = lead("a");
    query(world, client);
    holder.stop();
    world.put(Optional.empty());
    query(world, client);

    assertThat(millisToLead(client, false)).isBetween(TTL_MILLIS, TTL_MILLIS + 300);
  }

  @ParameterizedTest(name = "{0} other elections")
  @CsvSource({"999,true", "1000,false"})
  void s2_remembersAThousandQueriedElections(int others, boolean waits) {
    StoreClient client = open("b");
    StoreClient holder = lead("a");
    query(world, client);
    holder.stop();
    world.put(Optional.empty());
    for (int i = 0; i < others; i++) {
      var other = new Query.Election(new ElectionName("other-" + i));
      client.send(new ClientMessage.Read(2 + i, other, false));
      world.run(10);
    }

    assertThat(millisToLead(client, false) >= TTL_MILLIS).isEqualTo(waits);
  }

  @Test
  void s2_waitsAfterAFailoverThatFollowsItsQuery() {
    world.servedBy("first");
    release(lead("earlier"));
    StoreClient client = open("b");
    query(world, client);
    Optional<StoredRecord> replicated = world.stored();
    lead("a").stop();
    world.put(replicated);
    world.servedBy("second");

    assertThat(millisToLead(client, false)).isBetween(TTL_MILLIS, TTL_MILLIS + 300);
  }

  @Test
  void s2_doesNotExpireALeaseWhoseRenewalOnlyAQueryHasShown() {
    world.saysThatItPushes(2 * TTL_MILLIS);
    world.notifies(false);
    StoreClient holder = lead("a");
    holder.renewEvery(0);
    StoreClient client = lead("b");
    Optional<StoredRecord> backup = world.stored();
    world.run(TTL_MILLIS / 2);
    holder.renew();
    world.run(10);
    query(world, client);
    holder.stop();
    world.put(backup);
    world.run(TTL_MILLIS / 2 + 200);

    assertThat(holder.hasLease()).isTrue();
    assertThat(world.record().isHeldBy(holder.session())).isTrue();
  }

  @Test
  void doesNotWaitForAQueriedLeaseThatWasReleased() {
    StoreClient client = lead("b");
    release(client);
    StoreClient holder = lead("a");
    query(world, client);
    release(holder);

    assertThat(millisToLead(client, true)).isEqualTo(50);
  }

  @Test
  void doesNotWaitForItsOwnLeaseBecauseAVacantRecordWasRolledBack() {
    StoreClient client = open("b");
    release(lead("earlier"));
    Optional<StoredRecord> backup = world.stored();
    release(lead("a"));
    query(world, client);
    world.put(backup);
    client.campaign("b");
    world.run(10);
    query(world, client);
    release(client);

    assertThat(millisToLead(client, true)).isEqualTo(50);
  }

  @Test
  void doesNotMistakeAReadThatTheQueryOvertookForARollback() {
    StoreClient holder = lead("a");
    StoreClient client = open("b");
    client.callsTake(100);
    client.campaign("b");
    world.run(60);
    client.callsTake(1);
    holder.renew();
    world.run(10);
    query(world, client);
    release(holder);
    world.run(100);

    assertThat(client.holds()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void doesNotMistakeAStaleReadForARollback(boolean wasAbsent) {
    world.saysThatReadsMayBeStale();
    if (!wasAbsent) {
      release(lead("earlier"));
    }
    Optional<StoredRecord> old = world.stored();
    StoreClient holder = lead("a");
    StoreClient client = open("b");
    query(world, client);
    release(holder);
    client.readsOnly(old);
    client.campaign("b");
    world.run(100);
    client.readsWhatIsThere();
    world.run(300);

    assertThat(client.holds()).isPresent();
  }

  @Nested
  final class WithSharedRenewals extends QuiescentWorld {
    @Test
    void s2_endsTheQueriedChainAndThenWaits() {
      quiesce();
      StoreClient client = open("client");
      query(world, client);
      holder.misses(ELECTION::equals);
      world.put(Optional.empty());
      holder.wire().rejects(QueriedLeaseTest::silencesElection);
      join(client, ELECTION);

      assertThat(takeoverMillis(client)).isGreaterThan(TTL_MILLIS - 50);
    }

    @Test
    void s2_endsAChainThatItQueriedAfterAnEarlierRollback() {
      StoreClient client = open("client");
      quiesce();
      query(world, client);
      holder.stop();
      world.put(Optional.empty());
      StoreClient next = sharing("next");
      join(next, ELECTION);
      quiesce();
      query(world, client);
      next.misses(ELECTION::equals);
      world.put(Optional.empty());
      next.wire().rejects(QueriedLeaseTest::silencesElection);
      join(client, ELECTION);

      millisUntil(() -> leads(client));

      assertThat(next.hasLease()).isFalse();
    }
  }

  /** The holder's heartbeats succeed, but it cannot repair its record. */
  private static Optional<StoreEvent> silencesElection(StoreAction call) {
    boolean isSilenced =
        (call instanceof StoreAction.Read read && read.election().equals(ELECTION))
            || (call instanceof StoreAction.CompareAndSet set && set.election().equals(ELECTION));
    return isSilenced ? Optional.of(new StoreEvent.Woken()) : Optional.empty();
  }
}
