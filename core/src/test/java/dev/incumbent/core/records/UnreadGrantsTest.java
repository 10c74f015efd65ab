package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.internal.LockNames;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** This store ignores the hint, as any may, so an unread grant takes effect only on a new key. */
final class UnreadGrantsTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final ElectionName KEY = key(7);

  private final StoreWorld world = new StoreWorld();
  private final StoreClient client;
  private final StoreClient other;

  UnreadGrantsTest() {
    world.servedBy("A");
    client = connect("client");
    other = connect("other");
  }

  private static ElectionName key(int number) {
    return new LockNames.Stripe("payments", number, true).election();
  }

  /** Its first read shows it the server. */
  private StoreClient connect(String name) {
    StoreClient connected = world.client(name);
    connected.usesHints();
    connected.host().grantUnread();
    connected.open();
    useOnce(connected, new ElectionName(name));
    return connected;
  }

  private long useOnce(StoreClient user, ElectionName election) {
    user.campaign(election, "a#lock", 0, false);
    world.run(10);
    var token = user.token();
    user.request(new Operation.Release(election, token, EndReason.RESIGNED, Optional.empty(), ""));
    world.run(5);
    return token.value();
  }

  private void raise(ElectionName election, long floor) {
    useOnce(other, election);
    other.request(new Operation.Operate(election, new OperatorAct.RaiseFloor(floor, false)));
    world.run(5);
  }

  @Test
  void s1_aKeysTokenJumpsOnlyAsFarAsAHolderCanRaiseTheFloor() {
    raise(key(1), 1_000);
    useOnce(client, key(1));
    assertThat(useOnce(client, key(2))).isEqualTo(1_001);

    raise(key(3), 1L << 32);
    useOnce(client, key(3));
    assertThat(useOnce(client, key(4))).isEqualTo(1_001);
  }

  @Test
  void aClientThatKeepsMissingRarelyTries() {
    int keys = 200;
    for (int i = 0; i < keys; i++) {
      useOnce(other, key(i));
    }
    long writes = client.writes();

    for (int i = 0; i < keys; i++) {
      useOnce(client, key(i));
    }

    assertThat(client.writes() - writes - 2 * keys).isBetween(7L, keys / 10L);
  }

  @Test
  void aSingleAttemptIsRepeatedIfItsUnreadGrantWasLost() {
    raise(key(1), 900);
    StoreClient rival = connect("rival");
    useOnce(rival, key(1));
    useOnce(rival, KEY);

    client.fate(StoreWire.Fate.DROPPED);
    long campaign = client.campaign(KEY, "a#lock", 0, true);
    world.run(TTL / 2);

    assertThat(client.firstAnswer(campaign)).contains(OperationResult.Failed.CONTENDED);
  }

  @Test
  void l8_aLostUnreadGrantOfABusyKeyDoesNotBlockTheRenewals() {
    raise(key(1), 1_000_000);
    StoreClient rival = connect("rival");
    useOnce(rival, KEY);
    useOnce(client, key(1));
    client.campaignIn("service");
    world.run(10);
    client.callsTake(20);

    client.fate(StoreWire.Fate.DROPPED);
    client.campaign(KEY, "a#lock", 0, false);
    for (int i = 0; i < TTL; i++) {
      rival.request(new Operation.Cancel(KEY, new CandidateName("none")));
      world.run(2);
      rival.acknowledge();
    }

    assertThat(client.hasLease()).isTrue();
  }

  @Test
  void s1_restoresAPauseThatAFailoverLostAndAnUnreadGrantHid() {
    // An existing record is read, and so keeps a small index.
    other.request(new Operation.Cancel(KEY, new CandidateName("none")));
    world.run(5);
    useOnce(client, KEY);
    client.request(new Operation.Operate(KEY, new OperatorAct.Pause()));
    client.campaign(KEY, "a#lock", 0, false);
    world.run(10);
    client.stop();
    world.put(KEY, Optional.empty());
    world.servedBy("B");
    useOnce(connect("later"), KEY);

    client.resume();
    world.run(TTL / 2);

    assertThat(RecordState.decode(KEY, world.stored(KEY).orElseThrow().body()).isPaused()).isTrue();
  }
}
