package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A store that throttles a request, or cannot return one record, and otherwise works. */
final class StoreRejectionsTest {
  private static final Failure BUSY = Failure.of(FailureCode.UNAVAILABLE, "too many requests");
  private static final Duration PAUSE = Duration.ofMillis(3 * TTL_MILLIS);
  private static final ElectionName OTHER = new ElectionName("other");

  private final StoreWorld world = new StoreWorld();

  private StoreClient join(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.asksAgain();
    client.campaign(name);
    world.run(10);
    return client;
  }

  private void throttleOneRead(StoreClient client) {
    client
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read read
                ? Optional.of(new StoreEvent.Failed(read.call(), BUSY, false, PAUSE))
                : Optional.empty());
    client.send(new ClientMessage.Read(1, new Query.Election(OTHER), false));
    client.wire().rejects(_ -> Optional.empty());
    world.run(2);
  }

  private void assertLeadsFor(StoreClient leader, long millis) {
    for (long passed = 0; passed < millis; passed += 10) {
      world.run(10);
      assertThat(leader.isValid()).as("after %d ms", passed).isTrue();
      assertThat(leader.last(ServerMessage.Leader.class).ready()).isTrue();
      assertThat(leader.spins()).isFalse();
    }
  }

  @Test
  void l9_onlyRenewalsContinueAfterAThrottledRequest() {
    StoreClient leader = join("leader");
    throttleOneRead(leader);
    long writes = leader.writes();
    long calls = leader.wire().calls();
    leader.campaignIn(OTHER.value());

    assertLeadsFor(leader, 2 * TTL_MILLIS);

    assertThat(leader.writes() - writes).isEqualTo(10);
    assertThat(leader.wire().calls() - calls).isLessThanOrEqualTo(20);
    assertThat(world.stored(OTHER)).isEmpty();
    assertLeadsFor(leader, 2 * TTL_MILLIS);
    assertThat(world.stored(OTHER)).isPresent();
  }

  @Test
  void l9_aThrottledRenewalIsRepeatedAtTheUsualInterval() {
    StoreClient leader = join("leader");
    List<Long> writtenMillis = new ArrayList<>();
    leader
        .wire()
        .rejects(call ->
            call instanceof StoreAction.CompareAndSet write
                    && writtenMillis.add(world.nowMillis())
                    && writtenMillis.size() <= 2
                ? Optional.of(new StoreEvent.Failed(write.call(), BUSY, false, PAUSE))
                : Optional.empty());

    assertLeadsFor(leader, 2 * TTL_MILLIS);

    assertThat(writtenMillis.get(1) - writtenMillis.get(0)).isGreaterThanOrEqualTo(TTL_MILLIS / 5);
    assertThat(writtenMillis.get(2) - writtenMillis.get(1)).isGreaterThanOrEqualTo(TTL_MILLIS / 5);
  }

  @Test
  void l6_reportsThrottlingOnceItHasCostTheLease() {
    StoreClient leader = join("leader");
    leader
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read read
                ? Optional.of(new StoreEvent.Failed(read.call(), BUSY, false, PAUSE))
                : call instanceof StoreAction.CompareAndSet write
                    ? Optional.of(new StoreEvent.Failed(write.call(), BUSY, false, PAUSE))
                    : Optional.empty());

    world.run(2 * TTL_MILLIS);

    assertThat(leader.last(ServerMessage.Leader.class).ready()).isFalse();
  }

  @Test
  void l9_aThrottledLeaderReleasesWithItsNextRenewal() {
    StoreClient leader = join("leader");
    StoreClient standby = join("standby");
    throttleOneRead(leader);

    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.run(TTL_MILLIS / 5 + 100);

    assertThat(standby.holds()).isPresent();
  }

  @Test
  void l6_reportsARecordWhoseReadsFailWhileOtherCallsSucceed() {
    StoreClient leader = join("leader");
    Failure foreign = Failure.of(FailureCode.LEADERSHIP_LOST, "it has another id");
    leader
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read read && read.election().equals(OTHER)
                ? Optional.of(new StoreEvent.Failed(read.call(), foreign))
                : Optional.empty());
    leader.campaignIn(OTHER.value());
    world.run(30_000);

    String cause = "record 'other' cannot be read: it has another id";
    assertThat(leader.denials).containsExactly(Optional.of(cause));
    assertThat(leader.logged).containsExactly(cause);
    assertThat(leader.isValid()).isTrue();

    leader.wire().rejects(_ -> Optional.empty());
    world.run(2_200);
    assertThat(leader.denials).containsExactly(Optional.of(cause), Optional.empty());
    assertThat(world.stored(OTHER)).isPresent();
  }

  @Test
  void l6_reportsADamagedRecordUntilItIsDeleted() {
    world.put(Optional.of(new StoredRecord(1, 1, "", Bytes.copyOf(new byte[] {1, 2, 3}))));
    StoreClient client = join("client");
    world.run(30_000);

    assertThat(client.logged).singleElement().asString().contains("' is unreadable: ");
    assertThat(client.denials).containsExactly(Optional.of(client.logged.getFirst()));

    world.put(Optional.empty());
    world.run(2_200);
    assertThat(client.denials).hasSize(2).endsWith(Optional.empty());
    assertThat(client.holds()).isPresent();
  }

  @Test
  void doesNotBlameARecordForAnOutage() {
    join("leader");
    StoreClient standby = join("standby");
    world.away(true);
    world.run(30_000);

    assertThat(standby.denials).isEmpty();
  }
}
