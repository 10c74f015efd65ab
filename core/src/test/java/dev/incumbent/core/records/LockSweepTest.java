package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.EndReason;
import org.junit.jupiter.api.Test;

/** The sweeper has no session and is never called, like a replica that has just started. */
final class LockSweepTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final long INTERVAL = 5_000;

  private StoreWorld world = new StoreWorld();

  private StoreClient sweeper() {
    StoreClient client = world.client("sweeper");
    client.greet();
    client.on(new StoreEvent.SweepRequested());
    return client;
  }

  private StoreClient holder(String name, int elections) {
    StoreClient client = world.client(name);
    client.open();
    for (int i = 0; i < elections; i++) {
      client.campaignIn(i == 0 ? StoreWorld.ELECTION.value() : name + i);
    }
    world.run(100);
    assertThat(held()).isEqualTo(elections);
    return client;
  }

  private long held() {
    return world.names().stream()
        .filter(it -> !world.stored(it).orElseThrow().holder().isEmpty())
        .count();
  }

  @Test
  void k6_freesADeadHoldersLockWheneverItCrashed() {
    for (long crashMillis = 0; crashMillis < INTERVAL; crashMillis += 250) {
      world = new StoreWorld();
      StoreClient sweeper = sweeper();
      StoreClient holder = holder("a#lock", 1);
      world.run(crashMillis);
      holder.stop();
      world.run(INTERVAL + TTL + TTL / 4 + 10);

      assertThat(world.record().endOf(holder.token())).contains(EndReason.EXPIRED);
      assertThat(world.record().lastToken()).isEqualTo(holder.token().value());
      world.run(INTERVAL);
      assertThat(sweeper.writes()).isOne();
      assertThat(sweeper.wire().reads()).isLessThan(8);
    }
  }

  @Test
  void readsALiveLockOncePerSweep() {
    StoreClient sweeper = sweeper();
    sweeper.on(new StoreEvent.SweepRequested());
    holder("a#lock", 1);
    world.run(3 * INTERVAL);
    assertThat(sweeper.wire().reads()).isEqualTo(3);
  }

  @Test
  void leavesOtherElectionsAlone() {
    StoreClient sweeper = sweeper();
    holder("leader", 1).stop();
    world.run(2 * INTERVAL);
    assertThat(sweeper.wire().reads()).isZero();
  }

  @Test
  void s2_anOldTimestampEndsNoLease() {
    StoreClient sweeper = sweeper();
    sweeper.wallClockIsAhead(3_600_000);
    StoreClient holder = holder("a#lock", 1);
    world.run(3 * INTERVAL);
    assertThat(sweeper.writes()).isZero();
    assertThat(holder.isValid()).isTrue();
  }

  @Test
  void k6_aTimestampFromTheFutureCostsOneMoreSweep() {
    sweeper().wallClockIsAhead(-3_600_000);
    holder("a#lock", 1).stop();
    world.run(2 * INTERVAL + TTL);
    assertThat(held()).isZero();
  }

  @Test
  void s2_aChangeOfServerRestartsTheWatch() {
    world.servedBy("A");
    sweeper();
    holder("a#lock", 1).stop();
    world.run(INTERVAL + TTL / 2);
    world.servedBy("B");
    world.run(TTL);
    assertThat(held()).isOne();
    world.run(TTL / 2);
    assertThat(held()).isZero();
  }

  @Test
  void k6_continuesAfterAnOutageAndAfterItsClientOpensASession() {
    StoreClient sweeper = sweeper();
    holder("a#lock", 1).stop();
    world.away(true);
    world.run(INTERVAL);
    world.away(false);
    world.run(INTERVAL);
    sweeper.open();
    world.run(TTL);
    assertThat(held()).isZero();
  }

  @Test
  void k6_takesAThousandLocksAtATime() {
    sweeper();
    holder("a#lock", 1_010).stop();
    world.run(INTERVAL + TTL + TTL / 2);
    assertThat(held()).isEqualTo(10);
    world.run(INTERVAL);
    assertThat(held()).isZero();
  }

  @Test
  void doesNotFloodASlowStore() {
    holder("a#lock", 200).stop();
    StoreClient sweeper = sweeper();
    sweeper.open();
    sweeper.campaignIn("service");
    sweeper.callsTake(10);
    sweeper.wire().usesOneConnection();
    world.run(3 * INTERVAL);
    assertThat(sweeper.wire().timeouts()).isZero();
    assertThat(sweeper.isValid()).isTrue();
    assertThat(held()).isLessThan(200);
  }
}
