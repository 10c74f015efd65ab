package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.internal.LockNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class WideRecordsTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final ElectionName KEY = key(7);

  private final StoreWorld world = new StoreWorld();
  private final StoreClient client = world.client("client");

  WideRecordsTest() {
    world.servedBy("A");
    client.open();
    useOnce(StoreWorld.ELECTION);
  }

  private static ElectionName key(int number) {
    return new LockNames.Stripe("payments", number, true).election();
  }

  private void useOnce(ElectionName election) {
    client.campaignIn(election.value());
    world.run(5);
    client.request(
        new Operation.Release(election, client.token(), EndReason.RESIGNED, Optional.empty(), ""));
    world.run(5);
  }

  /** Returns whether the read was answered from the cache. */
  private boolean read(ElectionName election) {
    long reads = client.wire().reads();
    client.send(new ClientMessage.Read(1, new Query.Election(election), true));
    boolean isCached = client.wire().reads() == reads;
    world.run(5);
    return isCached;
  }

  /** Each key that is used displaces idle ones from the cache, with their observed leases. */
  @Test
  void l8_watchOfADeadHolderSurvivesManyOtherKeys() {
    StoreClient holder = world.client("holder");
    holder.open();
    holder.campaignIn(key(0).value());
    world.run(5);
    holder.stop();
    world.run(2 * TTL);

    long campaign = client.campaign(key(0), "client", 0, true);
    for (int i = 1; i < TTL / 5 + 20; i++) {
      for (int j = 0; j < 4; j++) {
        client.request(new Operation.Cancel(key(4 * i + j), new CandidateName("client")));
      }
      world.run(5);
    }

    assertThat(client.answer(campaign)).contains(new OperationResult.Done());
  }

  private void loseAGrantTo(String server) {
    StoreClient holder = world.client("holder");
    holder.open();
    holder.campaignIn(KEY.value());
    world.run(5);
    assertThat(holder.isValid()).isTrue();
    holder.stop();
    world.put(KEY, Optional.empty());
    world.servedBy(server);
  }

  private long millisUntilItHoldsAlone() {
    long start = world.nowMillis();
    client.campaignIn(KEY.value());
    while (!client.isValid() && world.nowMillis() - start < 3 * TTL) {
      world.run(1);
    }
    assertThat(world.clients()).filteredOn(StoreClient::isValid).containsExactly(client);
    return world.nowMillis() - start;
  }

  @Test
  void aFirstReadDoesNotWaitWithoutAFailover() {
    assertThat(millisUntilItHoldsAlone()).isLessThan(10);
  }

  @Test
  void s2_aFirstReadThatShowsTheFailoverWaits() {
    loseAGrantTo("B");
    assertThat(millisUntilItHoldsAlone()).isBetween(TTL, TTL + 10);
  }

  @Test
  void s2_aFirstReadWaitsAfterChangesThatNoRecordConfirmed() {
    failOverAndBack();
    assertThat(millisUntilItHoldsAlone()).isBetween(TTL - 10, TTL + 10);
  }

  @Test
  void s2_aCachedKeyWaitsAfterChangesThatNoRecordConfirmed() {
    useOnce(KEY);
    var replicated = world.stored(KEY);
    failOverAndBack();
    world.put(KEY, replicated);
    assertThat(millisUntilItHoldsAlone()).isBetween(TTL - 10, TTL + 10);
  }

  @Test
  void s2_aFirstReadWaitsAfterAChangeThatAnotherSessionHasSeen() {
    loseAGrantTo("A");
    client.learnsOfAServerChange();
    assertThat(millisUntilItHoldsAlone()).isBetween(TTL, TTL + 10);
  }

  private void failOverAndBack() {
    world.servedBy("B");
    read(new ElectionName("one"));
    loseAGrantTo("A");
    read(new ElectionName("two"));
  }

  @Test
  void l1_aFailedCallLongAfterAFailoverBlocksNoKey() {
    world.servedBy("B");
    world.run(2 * TTL);
    client.fate(StoreWire.Fate.UNAVAILABLE);
    read(key(1));
    assertThat(millisUntilItHoldsAlone()).isLessThan(10);
  }

  @Test
  @Tag("simulation")
  void idleKeysDisplaceOnlyTheirOwnKind() {
    for (int i = 0; i < 2_300; i++) {
      for (var it : List.of(key(i), new LockNames.Stripe("z" + i, 1, false).election())) {
        client.request(new Operation.Remove(it));
      }
      world.run(1);
    }
    assertThat(read(StoreWorld.ELECTION)).isTrue();
    assertThat(read(new ElectionName("z0/lock/1"))).isFalse();
    assertThat(IntStream.range(0, 2_300).filter(i -> read(key(i))).count()).isBetween(100L, 400L);
  }

  @Test
  void anObserverOfAllElectionsPollsNoWideKey() {
    useOnce(KEY);
    StoreClient observer = world.client("observer");
    observer.greet();
    observer.send(new ClientMessage.Observe(1, List.of(), Optional.empty()));
    world.run(10);
    assertThat(observer.wire().reads()).isOne();
  }
}
