package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an election costs its store: when idle, and when the store rejects calls. */
final class StoreLoadTest {
  private static final Failure DENIED = Failure.of(FailureCode.UNAVAILABLE, "permission denied");

  private final StoreWorld world = new StoreWorld();

  private StoreClient join(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.asksAgain();
    client.campaign(name);
    world.run(10);
    return client;
  }

  private StoreClient withFailingWrites(boolean denied) {
    StoreClient client = world.client("client");
    client
        .wire()
        .rejects(call ->
            call instanceof StoreAction.CompareAndSet write
                ? Optional.of(new StoreEvent.Failed(write.call(), DENIED, denied, Duration.ZERO))
                : Optional.empty());
    client.open();
    client.asksAgain();
    client.campaign("client");
    return client;
  }

  @Test
  void readsOnlyOnNotificationsWhileTheyArriveAndPollsWhenTheyStop() {
    world.saysThatItPushes(50);
    StoreClient holder = join("holder");
    StoreClient waiter = join("waiter");
    world.run(TTL_MILLIS);
    long writes = holder.writes() + waiter.writes();
    long reads = waiter.wire().reads();
    world.run(2 * TTL_MILLIS);
    assertThat(holder.writes() + waiter.writes() - writes).isEqualTo(10);
    assertThat(waiter.wire().reads() - reads).isEqualTo(10);

    world.notifies(false);
    world.run(TTL_MILLIS / 4);
    holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
    world.run(60);
    assertThat(waiter.holds()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 5})
  void shortLeadershipsCostTwoWritesEachAndNoRead(long callMillis) {
    world.saysThatItPushes(1_000);
    StoreClient client = join("client");
    client.callsTake(callMillis);
    long writes = client.writes();
    long reads = client.wire().reads();
    for (int i = 0; i < 10; i++) {
      client.release(client.token(), EndReason.RESIGNED, Optional.empty());
      world.run(2 * callMillis + 1);
      client.campaign("client " + i);
      world.run(2 * callMillis + 1);
    }
    assertThat(client.holds()).isPresent();
    assertThat(client.writes() - writes).isEqualTo(20);
    assertThat(client.wire().reads() - reads).isZero();
  }

  @Test
  void readsSoonIfANotificationWasMistakenForAnEcho() {
    world.saysThatItPushes(1_000);
    world.notifies(false);
    StoreClient holder = join("holder");
    world.notifies(true);
    long reads = holder.wire().reads();
    join("waiter");
    assertThat(holder.wire().reads() - reads).isZero();
    world.run(50);
    assertThat(holder.wire().reads() - reads).isEqualTo(1);
  }

  @Test
  void waiterPostponesNoReadThoughItsEchoIsMissing() {
    world.saysThatItPushes(1_000);
    StoreClient holder = join("holder");
    world.notifies(false);
    StoreClient waiter = join("waiter");
    world.notifies(true);
    holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
    world.run(15);
    assertThat(waiter.holds()).isPresent();
  }

  @Test
  void l1_takesOverAfterTheLeaseThoughItPollsSlowly() {
    world.saysThatItPushes(50);
    StoreClient holder = join("holder");
    StoreClient waiter = join("waiter");
    world.run(TTL_MILLIS);
    holder.stop();
    world.run(TTL_MILLIS + 20);
    assertThat(waiter.holds()).isPresent();
  }

  @Test
  void openSessionProbesTheStoreOnlyWhenItRenews() {
    StoreClient idle = world.client("idle");
    idle.open();
    idle.renewEvery(5_000);
    long lists = idle.wire().lists();
    world.run(10_100);
    assertThat(idle.wire().lists() - lists).isEqualTo(2);
  }

  @Test
  void steadyRenewalDropsOldEventsWithoutDisturbingAnObserver() {
    for (int i = 0; i < 20; i++) {
      join("earlier " + i).close();
      world.run(10);
    }
    StoreClient holder = join("holder");
    StoreClient observer = world.client("observer");
    observer.greet();
    observer.send(new ClientMessage.Observe(1, List.of(StoreWorld.ELECTION), Optional.empty()));
    int before = world.stored().orElseThrow().body().length();
    world.run(4 * TTL_MILLIS);
    assertThat(world.stored().orElseThrow().body().length()).isLessThan(before / 2);
    assertThat(world.view().history()).hasSize(16);

    holder.release(holder.token(), EndReason.RESIGNED, Optional.empty());
    world.run(50);
    assertThat(observer.all(ServerMessage.Resync.class)).hasSize(1);
    assertThat(observer.last(ServerMessage.Events.class).events()).hasSize(1);
  }

  @Test
  void deniedWriteIsReportedImmediatelyAndRetriedSlowlyUntilItIsAllowed() {
    StoreClient client = withFailingWrites(true);
    world.run(10);
    assertThat(client.denials).containsExactly(Optional.of("permission denied"));
    assertThat(client.last(ServerMessage.RequestRefused.class).failure())
        .isEqualTo(Failure.of(FailureCode.NO_QUORUM, "permission denied"));
    world.run(20_000);
    assertThat(client.writes()).isLessThanOrEqualTo(20);
    assertThat(client.logged).containsExactly("permission denied");

    client.wire().rejects(_ -> Optional.empty());
    world.run(2_100);
    assertThat(client.holds()).isPresent();
    assertThat(client.denials).containsExactly(Optional.of("permission denied"), Optional.empty());
  }

  @Test
  void writesThatKeepFailingAreReportedAndSlowedDownThoughReadsSucceed() {
    StoreClient client = withFailingWrites(false);
    world.run(2_000);
    assertThat(client.denials).containsExactly(Optional.of("permission denied"));
    world.run(8_000);
    assertThat(client.writes()).isLessThanOrEqualTo(16);
  }

  /** A grant in doubt holds up every renewal of the session, so it is resolved without delay. */
  @Test
  void lostReplyAfterADenialDoesNotCostTheLeadershipOfAnotherElection() {
    StoreClient client = join("holder");
    ElectionName other = new ElectionName("other");
    int[] writes = {0};
    client
        .wire()
        .rejects(call -> {
          if (!(call instanceof StoreAction.CompareAndSet write
              && write.election().equals(other))) {
            return Optional.empty();
          }
          if (++writes[0] == 1) {
            return Optional.of(new StoreEvent.Failed(write.call(), DENIED, true, Duration.ZERO));
          }
          client.fate(StoreWire.Fate.LOST);
          return Optional.empty();
        });
    client.request(
        new Operation.Campaign(
            other,
            new CandidateName("holder"),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "",
            Bytes.EMPTY,
            false,
            0));
    while (writes[0] < 2 && world.nowMillis() < 5 * TTL_MILLIS) {
      world.run(1);
    }
    assertThat(writes[0]).isEqualTo(2);
    client.wire().rejects(_ -> Optional.empty());
    world.run(1);
    long renewal = client.renew();
    world.run(TTL_MILLIS / 4);
    assertThat(client.renewed()).isGreaterThanOrEqualTo(renewal);
  }

  @Test
  void denialIsForgottenWhenTheCallIsNotRepeated() {
    StoreClient client = withFailingWrites(true);
    world.run(10);
    client.close();
    client.wire().rejects(_ -> Optional.empty());
    world.run(10_100);
    assertThat(client.denials).endsWith(Optional.empty());
  }

  @Test
  void deniedLoginIsNotRepeatedForTwoSeconds() {
    StoreClient client = world.client("client");
    int[] logins = {0};
    client
        .wire()
        .rejects(call -> {
          logins[0]++;
          long number = ((StoreAction.Identify) call).call();
          return Optional.of(new StoreEvent.Failed(number, DENIED, true, Duration.ZERO));
        });
    for (int i = 0; i < 30; i++) {
      client.greet();
      world.run(97);
    }
    assertThat(logins[0]).isEqualTo(2);
    assertThat(client.all(ServerMessage.Refused.class)).hasSize(30);
    assertThat(client.logged).containsExactly("permission denied");
    assertThat(client.denials).containsExactly(Optional.of("permission denied"));
  }

  @Test
  void backsOffForAsLongAsTheStoreRequests() {
    join("holder");
    StoreClient waiter = join("waiter");
    Failure busy = Failure.of(FailureCode.UNAVAILABLE, "too many requests");
    waiter
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read read
                ? Optional.of(
                    new StoreEvent.Failed(read.call(), busy, false, Duration.ofSeconds(4)))
                : Optional.empty());
    world.run(50);
    waiter.wire().rejects(_ -> Optional.empty());
    long calls = waiter.wire().calls();
    world.run(3_900);
    assertThat(waiter.wire().calls()).isEqualTo(calls);
    assertThat(waiter.last(ServerMessage.Leader.class).ready()).isFalse();
    world.run(1_100);
    assertThat(waiter.last(ServerMessage.Leader.class).ready()).isTrue();
  }
}
