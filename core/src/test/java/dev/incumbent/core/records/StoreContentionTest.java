package dev.incumbent.core.records;

import static dev.incumbent.core.protocol.OperationResult.Failed.CONTENDED;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.StoreWire.Fate;
import dev.incumbent.election.CandidateName;
import org.junit.jupiter.api.Test;

/** When a request that keeps losing its race is rejected. */
final class StoreContentionTest {
  private final StoreWorld world = new StoreWorld();
  private StoreClient near;
  private StoreClient far;

  /** The leader rewrites the record four times in each of the distant client's round trips. */
  private void start() {
    near = world.client("near");
    far = world.client("far");
    near.open();
    far.open();
    near.campaign("near");
    near.renewEvery(10);
    far.callsTake(40);
    world.run(10);
  }

  @Test
  void campaignIsRejectedAfterAQuarterOfALeaseAndNeverApplied() {
    start();
    long campaign = far.campaign("far");
    world.run(TTL_MILLIS / 4);
    assertThat(far.answer(campaign)).isEmpty();

    world.run(130);
    assertThat(far.answer(campaign)).contains(CONTENDED);

    near.renewEvery(400);
    world.run(TTL_MILLIS);
    assertThat(world.view().queue()).isEmpty();
  }

  @Test
  void withdrawalIsRejectedToo() {
    start();
    near.renewEvery(400);
    far.campaign("far");
    world.run(300);
    near.renewEvery(10);

    long cancel = far.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("far")));
    world.run(TTL_MILLIS / 2);

    assertThat(far.answer(cancel)).contains(CONTENDED);
  }

  @Test
  void campaignWhoseReadsAreAlwaysOutdatedByANotificationIsRejected() {
    world.saysThatItPushes(1_000);
    start();

    long campaign = far.campaign("far", 0, true);
    world.run(TTL_MILLIS / 2);

    assertThat(far.answer(campaign)).contains(CONTENDED);
  }

  @Test
  void k4_requestedTurnIsAwaitedFirst() {
    world.saysThatItPushes(1_000);
    start();
    long campaign = far.campaign("far");
    while (far.wire().yieldRequests() == 0) {
      world.run(1);
    }

    world.run(499);
    assertThat(far.answer(campaign)).isEmpty();
    world.run(100);
    assertThat(far.answer(campaign)).contains(CONTENDED);
  }

  @Test
  void s9_writeWithALostReplyIsSettledFirst() {
    start();
    far.renewEvery(0);
    long campaign = far.campaign("far");
    world.run(490);
    near.renewEvery(0);
    far.fate(Fate.LOST);

    world.run(300);

    assertThat(world.view().queue()).hasSize(1);
    assertThat(far.answer(campaign)).contains(new OperationResult.Done());
  }

  @Test
  void l1_watchingADeadHolderDoesNotCountAlthoughOthersWrite() {
    start();
    near.stop();
    world.run(2 * TTL_MILLIS);
    StoreClient other = world.client("other");
    other.open();

    long campaign = far.campaign("far", 0, true);
    for (int i = 0; i < 15; i++) {
      other.campaign("other");
      other.request(new Operation.Cancel(StoreWorld.ELECTION, new CandidateName("other")));
      world.run(100);
    }
    world.run(TTL_MILLIS);

    assertThat(far.answer(campaign)).contains(new OperationResult.Done());
    assertThat(far.holds()).isPresent();
  }
}
