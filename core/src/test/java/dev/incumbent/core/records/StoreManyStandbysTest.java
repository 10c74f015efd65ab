package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** L-1 for a standby that needs longer than a call timeout to read each of its records once. */
@Tag("simulation")
final class StoreManyStandbysTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final int ELECTIONS = 120;
  private static final long CALL_MILLIS = 12;
  private static final long ROUND_MILLIS = ELECTIONS * CALL_MILLIS;

  private final StoreWorld world = pushing();
  private final StoreClient leader = candidate("leader");
  private final StoreClient others = world.client("others");

  private static StoreWorld pushing() {
    StoreWorld world = new StoreWorld();
    world.saysThatItPushes(100);
    return world;
  }

  private StoreClient candidate(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.campaign(name);
    world.run(10);
    return client;
  }

  private StoreClient overloadedStandby() {
    others.open();
    StoreClient standby = candidate("standby");
    for (StoreClient client : new StoreClient[] {others, standby}) {
      for (int i = 0; i < ELECTIONS; i++) {
        client.campaignIn("e" + i);
        world.run(3);
      }
    }
    standby.wire().usesOneConnection();
    standby.callsTake(CALL_MILLIS);
    world.run(2 * TTL);
    assertThat(standby.holds()).isEmpty();
    return standby;
  }

  private void assertLeadsWithin(long millis, StoreClient standby) {
    long timeouts = standby.wire().timeouts();
    for (long i = 0; i < millis && standby.holds().isEmpty(); i++) {
      world.run(1);
    }
    assertThat(standby.isValid()).isTrue();
    assertThat(leader.isValid()).as("S-2").isFalse();
    assertThat(standby.wire().timeouts()).isEqualTo(timeouts);
  }

  @Test
  void l1_takesOverWhenARecordsNotificationsStop() {
    StoreClient standby = overloadedStandby();
    leader.stop();
    assertLeadsWithin(3 * TTL / 2, standby);
  }

  @Test
  void l1_takesOverWithoutNotifications() {
    StoreClient standby = overloadedStandby();
    world.notifies(false);
    world.run(2 * TTL);
    leader.stop();
    assertLeadsWithin(2 * ROUND_MILLIS + 5 * TTL / 4, standby);
  }

  /** No read shows a change of a quiescent record, but its heartbeats show that none is missed. */
  @Test
  void l1_takesOverBesideQuiescentRecordsWithoutNotifications() {
    assertTakesOverBesideQuiescentRecords(false);
  }

  @Test
  void l1_takesOverOneOfManyQuiescentRecordsWithoutNotifications() {
    assertTakesOverBesideQuiescentRecords(true);
  }

  private void assertTakesOverBesideQuiescentRecords(boolean isQuiescent) {
    world.notifies(false);
    for (StoreClient client : isQuiescent ? List.of(others, leader) : List.of(others)) {
      client.sharesRenewals();
      client.host().pollQuiescentRecords();
    }
    StoreClient standby = overloadedStandby();
    world.run(3 * TTL);
    assertThat(world.record().quiescentHint().isPresent()).isEqualTo(isQuiescent);
    leader.stop();
    assertLeadsWithin(2 * ROUND_MILLIS + 5 * TTL / 4, standby);
  }

  @Test
  void s2_aStallStillRestartsALeaseThatHasMissedARenewal() {
    StoreClient standby = candidate("standby");
    leader.stop();
    world.run(TTL / 2);
    standby.stop();
    world.run(TTL);
    standby.resume();

    world.run(TTL - 1);

    assertThat(standby.holds()).isEmpty();
    assertLeadsWithin(100, standby);
  }

  @Test
  void l4_passesOverADeadWaiter() {
    candidate("dead").stop();
    StoreClient standby = overloadedStandby();
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    assertLeadsWithin(TTL, standby);
  }

  @Test
  void l1_takesOverAllElectionsOfADeadProcessWithoutFloodingTheStore() {
    StoreClient standby = overloadedStandby();
    long timeouts = standby.wire().timeouts();
    others.stop();

    int seen = 0;
    for (long i = 0; i < 40 * TTL && seen < 2 * ELECTIONS; i += 100) {
      world.run(100);
      for (var events = standby.events(); seen < events.size(); seen++) {
        // The store is too slow for it to renew them all.
        if (events.get(seen) instanceof SessionEvent.Granted it) {
          standby.request(
              new Operation.Release(
                  it.election(), it.token(), EndReason.RESIGNED, Optional.empty()));
        }
      }
      assertThat(standby.hasLease()).isTrue();
    }

    assertThat(seen).as("grants and their ends").isEqualTo(2 * ELECTIONS);
    assertThat(standby.wire().timeouts()).isEqualTo(timeouts);
  }
}
