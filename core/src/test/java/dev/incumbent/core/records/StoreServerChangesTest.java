package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The wait after a change of server, for a record that the client has not read for a while. */
final class StoreServerChangesTest {
  private static final long TTL = StoreWorld.TTL_MILLIS;
  private static final long NOTICE_MILLIS = 2 * TTL / 5 + 10;

  private StoreWorld world = new StoreWorld();
  private StoreClient idle = hasLedOnA();

  private StoreClient hasLedOnA() {
    world.servedBy("A");
    StoreClient client = candidate("idle");
    client.release(client.token(), EndReason.RESIGNED, Optional.empty());
    world.run(10);
    return client;
  }

  private StoreClient candidate(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.campaign(name);
    world.run(10);
    return client;
  }

  private void observe(String election) {
    idle.send(
        new ClientMessage.Observe(
            idle.told.size(), List.of(new ElectionName(election)), Optional.empty()));
    world.run(10);
  }

  /** The next server lacks a valid lease, whose holder does not reach it. */
  private void loseALeaseTo(String server) {
    Optional<StoredRecord> replicated = world.stored();
    StoreClient holder = candidate("holder");
    assertThat(holder.isValid()).isTrue();
    holder.stop();
    world.put(replicated);
    world.servedBy(server);
  }

  private long millisUntilItLeadsAlone() {
    long start = world.nowMillis();
    idle.campaign("idle");
    while (!idle.isValid() && world.nowMillis() - start < 3 * TTL) {
      world.run(1);
    }
    assertThat(world.clients()).filteredOn(StoreClient::isValid).containsExactly(idle);
    return world.nowMillis() - start;
  }

  @Test
  void l1_anIdleSessionDoesNotWaitForAnEarlierRestart() {
    world.servedBy("B");
    long calls = idle.wire().calls();
    world.run(NOTICE_MILLIS + TTL);

    assertThat(idle.wire().calls() - calls).as("one call per renewal").isEqualTo(7);
    assertThat(millisUntilItLeadsAlone()).isLessThan(10);
  }

  /** Each server but the last stays long enough to be seen. The next may be an earlier one. */
  @Test
  void s2_leasesNeverOverlapWhileServersComeAndGo() {
    for (int seed = 0; seed < 60; seed++) {
      world = new StoreWorld(seed * 7919L);
      idle = hasLedOnA();
      Random random = world.random();
      for (int i = random.nextInt(3); i > 0; i--) {
        observe("other" + i);
      }
      int server = 0;
      for (int i = random.nextInt(4); i >= 0; i--) {
        world.run(NOTICE_MILLIS + random.nextLong(TTL));
        server = (server + 1 + random.nextInt(2)) % 3;
        loseALeaseTo(List.of("A", "B", "C").get(server));
      }
      long quiet = random.nextLong(2 * TTL);
      world.run(quiet);

      assertThat(millisUntilItLeadsAlone())
          .as("seed %d", seed)
          .isLessThan(Math.max(0, NOTICE_MILLIS + TTL - quiet) + 10);
    }
  }

  @Test
  void s2_anOutageRestartsTheWaitOfARecordThatMissedAChange() {
    observe("other");
    world.servedBy("B");
    world.run(2 * TTL);
    Failure outage = Failure.of(FailureCode.UNAVAILABLE, "no route");
    idle.wire()
        .rejects(call ->
            call instanceof StoreAction.Read read
                ? Optional.of(new StoreEvent.Failed(read.call(), outage, false, Duration.ZERO))
                : Optional.empty());
    world.servedBy("A");
    world.run(NOTICE_MILLIS);
    loseALeaseTo("B");
    idle.wire().rejects(_ -> Optional.empty());

    assertThat(millisUntilItLeadsAlone()).isGreaterThanOrEqualTo(TTL);
  }

  @Test
  void s2_aVisibleLeaseCountsFromItsOwnRead() {
    observe("other");
    world.servedBy("B");
    world.run(2 * TTL);
    candidate("holder").stop();

    assertThat(millisUntilItLeadsAlone()).isGreaterThanOrEqualTo(TTL);
  }

  @Test
  void aRecordThatAlwaysComesFromAnotherServerDelaysNothing() {
    idle.wire()
        .rejects(call ->
            call instanceof StoreAction.Read read && !read.election().equals(StoreWorld.ELECTION)
                ? Optional.of(new StoreEvent.Read(read.call(), Optional.empty(), Optional.of("B")))
                : Optional.empty());
    observe("other");

    assertThat(millisUntilItLeadsAlone()).isLessThan(10);
  }

  @Test
  void anIdleSessionStopsReadingARecordThatItIsDenied() {
    Failure denial = Failure.of(FailureCode.UNAVAILABLE, "no privilege");
    idle.wire()
        .rejects(call ->
            call instanceof StoreAction.Read read
                ? Optional.of(new StoreEvent.Failed(read.call(), denial, true, Duration.ZERO))
                : Optional.empty());
    long reads = idle.wire().reads();

    world.run(3 * TTL);

    assertThat(idle.wire().reads() - reads).isOne();
    assertThat(idle.hasLease()).isTrue();
    assertThat(idle.denials).last().isEqualTo(Optional.empty());
  }
}
