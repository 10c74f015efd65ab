package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * S-2 over a failover to a replica that lagged. The old primary has ended when the replica answers;
 * the holder does not reach the replica, and goes by its lease.
 */
final class StoreFailoverTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;

  private StoreWorld world = new StoreWorld();
  private StoreClient one = world.client("one");
  private StoreClient two = world.client("two");

  private void lead() {
    one.open();
    one.campaign("a");
    world.run(10);
    two.open();
    two.campaign("b");
    world.run(100);
  }

  /** The replica takes over, and the holder is cut off; no two leaderships are valid at once. */
  private void failOverTo(Optional<StoredRecord> replica) {
    assertThat(one.isValid()).as("the holder has renewed up to now").isTrue();
    world.put(replica);
    one.stop();
    for (long i = 0; i < 3 * TTL; i++) {
      if (i == TTL) {
        two.callsTake(1);
      }
      world.run(1);
      assertThat(one.isValid() && two.isValid()).as("both valid %d ms after it", i).isFalse();
    }
    assertThat(two.isValid()).as("L-1: the waiter leads in the end").isTrue();
  }

  @Test
  void s2_countsNothingInWhichItReadNothing() {
    world.servedBy("the only one");
    lead();
    Optional<StoredRecord> replica = world.stored();
    StoreWire.Fate[] refused = new StoreWire.Fate[10];
    Arrays.fill(refused, StoreWire.Fate.UNAVAILABLE);
    two.fate(refused);
    world.run(TTL + TTL / 2);
    failOverTo(replica);
  }

  @Test
  void s2_doesNotCountTimeDuringWhichItWasPaused() {
    world.servedBy("the only one");
    lead();
    Optional<StoredRecord> replica = world.stored();
    two.stop();
    world.run(TTL + TTL / 2);
    two.resume();
    failOverTo(replica);
  }

  @Test
  void s2_restartsTheLeaseWaitAfterOneFailedRead() {
    world.servedBy("the only one");
    lead();
    Optional<StoredRecord> replica = lastRenewalUnseen();
    two.fate(StoreWire.Fate.UNAVAILABLE);
    two.resume();
    failOverTo(replica);
  }

  /** The holder renews late, and the waiter, which stands still for a moment, does not see it. */
  private Optional<StoredRecord> lastRenewalUnseen() {
    one.renewEvery(0);
    world.run(TTL / 2);
    Optional<StoredRecord> before = world.stored();
    world.run(TTL / 4);
    two.stop();
    one.renew();
    world.run(5);
    return before;
  }

  @Test
  void s2_restartsTheLeaseWaitAfterAnyFailedCallIfTheStoreNamesNoServer() {
    lead();
    Optional<StoredRecord> replica = lastRenewalUnseen();
    two.resume();
    two.on(new StoreEvent.Failed(-1, Failure.of(FailureCode.UNAVAILABLE, "cut off")));
    failOverTo(replica);
  }

  @Test
  void s2_restartsTheLeaseWaitWhenAnotherServerAnswers() {
    world.servedBy("primary");
    lead();
    Optional<StoredRecord> replica = lastRenewalUnseen();
    two.resume();
    world.servedBy("replica");
    failOverTo(replica);
  }

  @Test
  void s2_waitsALeaseAfterAServerChangeEvenIfTheElectionLooksVacant() {
    world.servedBy("primary");
    two.open();
    two.campaign("b");
    world.run(10);
    two.release(two.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    Optional<StoredRecord> replica = world.stored();
    one.open();
    one.campaign("a");
    world.run(10);
    world.servedBy("replica");
    two.campaign("b");
    failOverTo(replica);
  }

  /**
   * The last read was answered by the old server, and the write that follows from it reaches the
   * new one: for some phase of the waiter's reads.
   */
  @Test
  @Tag("simulation")
  @Tag("ci")
  void s2_takesNothingFromAServerThatItHasNotRead() {
    for (int phase = 0; phase < 520; phase += 5) {
      world = new StoreWorld();
      one = world.client("one");
      two = world.client("two");
      world.servedBy("primary");
      lead();
      while (world.nowMillis() % (TTL / 5) != 30) {
        world.run(1);
      }
      one.renewEvery(0);
      Optional<StoredRecord> replica = world.stored();
      world.run(phase);
      two.callsTake(490);
      world.run(1_735 - phase);
      one.renew();
      world.run(3);
      world.servedBy("replica");
      failOverTo(replica);
    }
  }
}
