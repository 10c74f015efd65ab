package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sweeper has no session and is never called, like a replica that has just started. */
final class LockSweepTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final long INTERVAL = 5_000;

  private StoreWorld world = new StoreWorld();
  private int lockReads;

  private StoreClient sweeper() {
    StoreClient client = world.client("sweeper");
    lockReads = 0;
    client
        .wire()
        .rejects(call -> {
          if (call instanceof StoreAction.Read it && it.election().equals(StoreWorld.ELECTION)) {
            lockReads++;
          }
          return Optional.empty();
        });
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
      assertThat(lockReads).isLessThan(8);
    }
  }

  @Test
  void readsALiveLockOncePerSweep() {
    StoreClient sweeper = sweeper();
    sweeper.on(new StoreEvent.SweepRequested());
    holder("a#lock", 1);
    world.run(3 * INTERVAL);
    assertThat(lockReads).isEqualTo(3);
    assertThat(sweeper.wire().reads()).as("with the probes").isEqualTo(6);
  }

  @Test
  void leavesOtherElectionsAlone() {
    StoreClient sweeper = sweeper();
    holder("leader", 1).stop();
    world.run(2 * INTERVAL);
    assertThat(sweeper.wire().reads()).as("only the probes").isEqualTo(2);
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
  @Tag("simulation")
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

  @Test
  void k6_coversAllRangesInOneSweep() {
    sweeper().wire().scansAtMost(3);
    holder("a#lock", 30).stop();
    world.run(INTERVAL + TTL + TTL / 4);
    assertThat(held()).isZero();
  }

  @Test
  @Tag("simulation")
  @Tag("ci")
  void readsAThousandLiveLocksPerSweepAcrossRanges() {
    world.checksInvariantsEvery(500);
    StoreClient sweeper = sweeper();
    sweeper.wire().scansAtMost(100);
    holder("a#lock", 1_200);
    world.run(INTERVAL + 1_000);
    assertThat(sweeper.wire().reads()).as("with the probe").isEqualTo(1_001);
  }

  @Test
  void pausesBetweenSlowRanges() {
    StoreClient sweeper = sweeper();
    sweeper.wire().scansAtMost(1);
    sweeper.callsTake(100);
    holder("leader", 100).stop();
    world.run(INTERVAL);
    long before = sweeper.wire().lists();
    world.run(15_000);
    assertThat(sweeper.wire().lists() - before).isBetween(49L, 51L);
  }

  @Test
  void k6_reportsRepeatedFailuresUntilARangeSucceeds() {
    StoreClient sweeper = sweeper();
    Failure slow = Failure.of(FailureCode.UNAVAILABLE, "too slow");
    sweeper
        .wire()
        .rejects(call ->
            call instanceof StoreAction.ListNames it && it.heldLocks()
                ? Optional.of(new StoreEvent.Failed(it.call(), slow))
                : Optional.empty());
    world.run(2 * INTERVAL + 100);
    assertThat(sweeper.sweepProblem()).isEmpty();
    world.run(INTERVAL);
    assertThat(sweeper.sweepProblem().orElseThrow()).contains("too slow");
    sweeper.wire().rejects(_ -> Optional.empty());
    world.run(INTERVAL);
    assertThat(sweeper.sweepProblem()).isEmpty();
  }

  @Test
  void leavesAnOutageToTheHealth() {
    StoreClient sweeper = sweeper();
    world.run(100);
    world.away(true);
    world.run(5 * INTERVAL);
    assertThat(sweeper.sweepProblem()).isEmpty();
  }

  @Test
  void s2_theWaitAfterARestartCountsFromTheNextSweep() {
    world.servedBy("A");
    StoreClient sweeper = sweeper();
    world.run(INTERVAL + 100);
    world.servedBy("B");
    world.run(INTERVAL - 100 + TTL / 2);
    sweeper.open();
    sweeper.campaign(new ElectionName("g/lock/000007"), "a#lock", 0, false);
    world.run(TTL / 2 - 50);
    assertThat(held()).isZero();
    world.run(TTL / 4);
    assertThat(held()).isOne();
  }
}
