package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A holder that has no notifications, and reads its quiescent records instead. */
final class QuiescentPollingTest extends QuiescentWorld {
  @BeforeEach
  void poll() {
    world.notifies(false);
    holder.host().pollQuiescentRecords();
    quiesce();
    holder.renewEvery(0);
  }

  private void awaitRenewal() {
    long renewal = holder.renew();
    var _ = millisUntil(() -> holder.renewed() >= renewal);
  }

  private void awaitPollInFlight() {
    holder.wire().readsTake(ELECTION, 40);
    AtomicBoolean isSent = new AtomicBoolean();
    holder
        .wire()
        .rejects(call -> {
          if (call instanceof StoreAction.Read it && it.election().equals(ELECTION)) {
            isSent.set(true);
          }
          return Optional.empty();
        });
    var _ = millisUntil(isSent::get);
  }

  /** The next read of the election fails, and may ask for a pause. */
  private void failOneRead(Duration pause) {
    AtomicBoolean hasFailed = new AtomicBoolean();
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, "busy");
    holder
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it
                    && it.election().equals(ELECTION)
                    && !hasFailed.getAndSet(true)
                ? Optional.of(new StoreEvent.Failed(it.call(), failure, false, pause))
                : Optional.empty());
  }

  @Test
  void aRenewalIsOneWriteAndOneReadOfEachRecord() {
    long writes = holder.writes();
    long reads = holder.wire().reads();

    awaitRenewal();

    assertThat(holder.writes() - writes).isOne();
    assertThat(holder.wire().reads() - reads).isEqualTo(2);
    assertThat(holder.logged).isEmpty();
  }

  @Test
  void noticesAnEarlierReleasesRevocationBetweenRenewals() {
    holder.misses(_ -> true);
    var token = record(ELECTION).lease().orElseThrow().token();
    writeAsEarlierRelease(new Operation.Revoke(ELECTION, token));

    assertThat(millisUntil(() -> holder.withdrawn().isPresent())).isLessThan(RENEWAL_MILLIS);
  }

  @Test
  void s2_aPollThatWasSentBeforeTheRenewalDoesNotCount() {
    awaitPollInFlight();
    world.run(30);
    world.put(Optional.empty());

    awaitRenewal();

    assertThat(world.stored()).isPresent();
  }

  @Test
  void aLaterPollInFlightCausesNoWrite() {
    holder.wire().readsTake(ELECTION, 40);
    holder.wire().readsTake(OTHER, 160);
    long writes = holder.writes();

    awaitRenewal();

    assertThat(holder.writes() - writes).isOne();
  }

  @Test
  void writesARecordWhoseReadFails() {
    long index = record(ELECTION).index();
    long other = record(OTHER).index();
    failOneRead(Duration.ZERO);

    awaitRenewal();

    assertThat(record(ELECTION).index()).isEqualTo(index + 1);
    assertThat(record(OTHER).index()).isEqualTo(other);
  }

  @Test
  void renewsWhileTheStoreAsksForAPause() {
    failOneRead(Duration.ofMinutes(1));
    holder.renewEvery(RENEWAL_MILLIS);

    for (int i = 0; i < 20; i++) {
      world.run(RENEWAL_MILLIS);
      assertThat(holder.hasLease()).isTrue();
    }
  }

  /** An earlier poll shows the end, and the cache drops the election during the renewal's read. */
  @Test
  @Tag("simulation")
  void aRenewalDoesNotWaitForAnElectionThatItHasLostAndForgotten() {
    useOtherElections(0, 2_050);
    world.run(TTL_MILLIS / 2);
    awaitPollInFlight();
    var token = record(ELECTION).lease().orElseThrow().token();
    writeAsEarlierRelease(new Operation.Revoke(ELECTION, token));
    writeAsEarlierRelease(new Operation.Operate(ELECTION, new OperatorAct.ConfirmDead(token)));
    long renewal = holder.renew();
    world.run(50);
    assertThat(holder.holds()).isEmpty();

    useOtherElections(2_050, 2_300);

    assertThat(millisUntil(() -> holder.renewed() >= renewal)).isLessThan(RENEWAL_MILLIS);
  }

  private void useOtherElections(int from, int to) {
    for (int i = from; i < to; i++) {
      holder.request(new Operation.Remove(new ElectionName("unknown" + i)));
    }
  }

  @Test
  void s2_aStandbyTakesOverWithOneMoreWrite() {
    holder.renewEvery(RENEWAL_MILLIS);
    StoreClient standby = open("standby");
    join(standby, ELECTION);
    idle();
    quiesce();
    long writes = standby.writes();

    holder.stop();

    assertThat(takeoverMillis(standby)).isLessThan(TTL_MILLIS * 5 / 4);
    assertThat(standby.writes() - writes).isEqualTo(2);
  }
}
