package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a notification's record replaces a read or a ping, and which records are watched. */
final class CarriedRecordsTest {
  private static final int MAX_WATCHES = 80;
  private static final long RENEWAL_MILLIS = TTL_MILLIS / 5;

  private final StoreWorld world = new StoreWorld();
  private StoreClient leader;
  private StoreClient standby;

  @BeforeEach
  void start() {
    world.saysThatItPushes(100);
    world.servedBy("first");
    leader = open("leader");
    leader.campaign("leader");
    world.run(10);
    standby = open("standby");
    standby.campaign("standby");
    // Ends just after the first renewal, whose read starts the watch.
    world.run(RENEWAL_MILLIS - world.nowMillis() + 10);
  }

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.usesWatches();
    client.open();
    client.asksAgain();
    return client;
  }

  /** Lets the leader renew without a notification, and returns the record. */
  private StoredRecord renewSilently() {
    world.notifies(false);
    leader.renew();
    world.run(3);
    world.notifies(true);
    return world.stored().orElseThrow();
  }

  /** Returns how many reads the notification causes. */
  private long readsAfter(StoredRecord carried, String server) {
    long before = standby.wire().reads();
    Sighting sighting = new Sighting(Optional.of(carried), Optional.of(server));
    standby.on(new StoreEvent.Changed(ELECTION, Optional.of(sighting)));
    world.run(20);
    return standby.wire().reads() - before;
  }

  @Test
  void standbyReadsOncePerTtlAndSendsNoPing() {
    world.run(RENEWAL_MILLIS);
    long reads = standby.wire().reads();
    long pings = standby.wire().lists();

    world.run(12 * TTL_MILLIS);

    assertThat(standby.wire().reads() - reads).isBetween(10L, 12L);
    assertThat(standby.wire().lists() - pings).isZero();
    assertThat(standby.hasLease()).isTrue();
    assertThat(leader.isValid()).isTrue();
  }

  @Test
  void acceptsTheNextRecord() {
    assertThat(readsAfter(renewSilently(), "first")).isZero();
  }

  @Test
  void readsAfterARecordOfAnotherHistory() {
    assertThat(readsAfter(renewSilently(), "second")).isOne();
  }

  @Test
  void readsAfterASkippedRecord() {
    var _ = renewSilently();
    assertThat(readsAfter(renewSilently(), "first")).isOne();
  }

  @Test
  void readsAfterARecordThatDoesNotDescendFromTheKnownOne() {
    Optional<StoredRecord> backup = world.stored();
    assertThat(readsAfter(renewSilently(), "first")).isZero();
    long index = world.record().index();
    world.notifies(false);
    world.put(backup);
    for (String name : List.of("third", "fourth")) {
      StoreClient other = world.client(name);
      other.open();
      other.campaign(name);
      world.run(5);
    }
    assertThat(world.record().index()).isEqualTo(index + 1);

    assertThat(readsAfter(world.stored().orElseThrow(), "first")).isPositive();
  }

  @Test
  void readsAfterADamagedRecord() {
    assertThat(readsAfter(new StoredRecord(1, 1, "", Bytes.utf8("x")), "first")).isOne();
  }

  @Test
  void readsAgainIfACallIsRunning() {
    standby.callsTake(10);
    StoredRecord next = renewSilently();
    standby.on(new StoreEvent.Changed(ELECTION));

    assertThat(readsAfter(next, "first")).isOne();
  }

  @Test
  void timesTheLeaseFromTheArrivalOfALateRecord() {
    StoredRecord last = renewSilently();
    leader.stop();
    world.run(RENEWAL_MILLIS / 2);
    long arrivalMillis = world.nowMillis();
    assertThat(readsAfter(last, "first")).isZero();

    world.run(arrivalMillis + TTL_MILLIS - world.nowMillis() - 1);
    assertThat(standby.holds()).isEmpty();
    world.run(10);
    assertThat(standby.holds()).isPresent();
  }

  @Test
  void handsOverWithoutARead() {
    long reads = standby.wire().reads();
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    for (int i = 0; i < 20 && standby.holds().isEmpty(); i++) {
      world.run(1);
    }

    assertThat(standby.holds()).isPresent();
    assertThat(standby.wire().reads()).isEqualTo(reads);
    assertThat(standby.wire().watched()).as("a holder is notified by name").isEmpty();
  }

  @Test
  void standbyThatIsCutOffLosesItsLease() {
    world.run(RENEWAL_MILLIS);
    world.away(true);
    world.run(TTL_MILLIS + RENEWAL_MILLIS);

    assertThat(standby.hasLease()).isFalse();
  }

  @Test
  void watchesALimitedNumberOfElectionsAndNoJob() {
    for (StoreClient client : List.of(leader, standby)) {
      client.campaignIn("job/report");
      for (int i = 0; i < MAX_WATCHES + 10; i++) {
        client.campaignIn("other-" + i);
      }
      world.run(2 * RENEWAL_MILLIS);
    }

    assertThat(standby.wire().watched())
        .hasSize(MAX_WATCHES)
        .doesNotContain(new ElectionName("job/report"));
    assertThat(leader.wire().watched()).isEmpty();
  }

  @Test
  void watchEndsWithTheObservation() {
    StoreClient observer = open("observer");
    observer.send(new ClientMessage.Observe(1, List.of(ELECTION), Optional.empty()));
    world.run(2 * RENEWAL_MILLIS);
    assertThat(observer.wire().watched()).containsExactly(ELECTION);

    observer.send(new ClientMessage.Unobserve(1));
    world.run(RENEWAL_MILLIS);

    assertThat(observer.wire().watched()).isEmpty();
  }
}
