package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.CandidateName;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What an idle election costs on a store with notifications, and how soon its leader notices a
 * change although it does not read its own renewals.
 */
final class IdleElectionTest {
  private static final long RENEWAL_MILLIS = TTL_MILLIS / 5;
  private static final long POLL_MILLIS = 100;

  /** Enough for an operator's calls with one conflict, a notification, and the leader's calls. */
  private static final long CALLS_MILLIS = 10;

  /** Times after a renewal: while its echo is expected, just after that, and much later. */
  private static final long[] OFFSETS_MILLIS = {0, 1, 2, 3, 20, 45, 49, 50, 51, 55, 200, 390};

  private enum Request {
    REVOCATION,
    HAND_OVER
  }

  private StoreWorld world;
  private StoreClient leader;
  private StoreClient standby;
  private StoreClient operator;

  @BeforeEach
  void start() {
    world = new StoreWorld();
    world.saysThatItPushes(POLL_MILLIS);
    world.servedBy("first");
    leader = open("leader");
    leader.campaign("leader");
    world.run(10);
    standby = open("standby");
    standby.campaign("standby");
    operator = open("operator");
    runUntilRenewal();
  }

  private StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.asksAgain();
    return client;
  }

  /** Stops just after the leader has sent a renewal. */
  private void runUntilRenewal() {
    world.run(2 * RENEWAL_MILLIS - world.nowMillis() % RENEWAL_MILLIS);
  }

  private long millisUntil(BooleanSupplier condition) {
    long startMillis = world.nowMillis();
    while (!condition.getAsBoolean() && world.nowMillis() - startMillis < 3 * TTL_MILLIS) {
      world.run(1);
    }
    return world.nowMillis() - startMillis;
  }

  private void send(Request request) {
    operator.request(
        request == Request.REVOCATION
            ? new Operation.Revoke(ELECTION, leader.token())
            : new Operation.RequestHandover(ELECTION, new CandidateName("standby")));
  }

  private long millisToNotice(Request request) {
    send(request);
    Class<?> event =
        request == Request.REVOCATION
            ? SessionEvent.Withdrawn.class
            : SessionEvent.HandoverRequested.class;
    return millisUntil(() -> leader.events().stream().anyMatch(event::isInstance));
  }

  /** Loses the notification of the renewal that has just been sent. */
  private void loseEcho() {
    world.notifies(false);
    world.run(1);
    world.notifies(true);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void costsOneWriteAndOneReadPerElectionAndOnePingForEachRenewal(int elections) {
    for (StoreClient client : List.of(leader, standby)) {
      for (int i = 1; i < elections; i++) {
        client.campaignIn("other-" + i);
      }
      world.run(RENEWAL_MILLIS);
    }
    runUntilRenewal();
    world.run(RENEWAL_MILLIS / 2);
    List<Long> before = calls();

    world.run(10 * RENEWAL_MILLIS);

    List<Long> after = calls();
    assertThat(after.get(0) - before.get(0)).as("the leader's writes").isEqualTo(10L * elections);
    assertThat(after.get(1) - before.get(1)).as("the standby's reads").isEqualTo(10L * elections);
    assertThat(after.get(2) - before.get(2)).as("all calls").isEqualTo(20L * elections + 10);
  }

  private List<Long> calls() {
    return List.of(
        leader.writes(), standby.wire().reads(), leader.wire().calls() + standby.wire().calls());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 40})
  void leaderThatObservesItsElectionReadsNothing(long callMillis) {
    leader.callsTake(callMillis);
    leader.send(new ClientMessage.Observe(1, List.of(ELECTION), Optional.empty()));
    runUntilRenewal();
    long reads = leader.wire().reads();

    world.run(2 * TTL_MILLIS);

    assertThat(leader.wire().reads()).isEqualTo(reads);
  }

  @ParameterizedTest
  @EnumSource
  void leaderNoticesARequestImmediately(Request request) {
    for (long offsetMillis : OFFSETS_MILLIS) {
      start();
      world.run(offsetMillis);
      assertThat(millisToNotice(request)).as("at %d ms", offsetMillis).isLessThan(CALLS_MILLIS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void leaderNoticesARequestAtItsNextRenewalIfTheNotificationIsLost(Request request) {
    for (long offsetMillis : OFFSETS_MILLIS) {
      start();
      world.run(offsetMillis);
      world.notifies(false);
      assertThat(offsetMillis + millisToNotice(request))
          .as("at %d ms", offsetMillis)
          .isLessThan(RENEWAL_MILLIS + CALLS_MILLIS);
    }
  }

  /** For 50 ms, the request's notification is taken for the lost one. */
  @ParameterizedTest
  @EnumSource
  void leaderNoticesARequestAtItsNextRenewalOrImmediatelyIfAnEchoIsLost(Request request) {
    for (long offsetMillis : OFFSETS_MILLIS) {
      start();
      loseEcho();
      world.run(offsetMillis);
      long waitMillis = offsetMillis < 50 ? RENEWAL_MILLIS - offsetMillis : 0;
      assertThat(millisToNotice(request))
          .as("at %d ms", offsetMillis)
          .isLessThan(waitMillis + CALLS_MILLIS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaderNoticesARollbackAtItsNextRenewalOrWhenItIsNotified(boolean notified) {
    for (long offsetMillis : OFFSETS_MILLIS) {
      start();
      standby.stop();
      world.run(offsetMillis + 1);
      world.put(world.storedBefore(ELECTION));
      if (notified) {
        world.push(new StoreEvent.Changed(ELECTION));
      }
      long waitMillis = notified ? 0 : RENEWAL_MILLIS - offsetMillis;
      assertThat(millisUntil(() -> leader.logged.toString().contains("rolled back")))
          .as("at %d ms", offsetMillis)
          .isLessThan(waitMillis + CALLS_MILLIS);
    }
  }

  @Test
  void leaderPollsOnceItsEchoesHaveStopped() {
    world.notifies(false);
    world.run(TTL_MILLIS / 4);
    long reads = leader.wire().reads();

    world.run(10 * POLL_MILLIS);

    assertThat(leader.wire().reads() - reads).isBetween(9L, 10L);
  }

  @Test
  void leaderNoticesAnotherServerAtItsNextRenewal() {
    world.run(10);
    long reads = leader.wire().reads();
    world.servedBy("second");

    assertThat(millisUntil(() -> leader.wire().reads() > reads)).isLessThan(RENEWAL_MILLIS);
    world.run(TTL_MILLIS);
    assertThat(leader.isValid()).isTrue();
  }

  /** Until a read shows the server, the wait after a change of server could not start (S-2). */
  @Test
  void leaderReadsOnceAfterAnyCallHasFailed() {
    world.run(10);
    world.away(true);
    leader.send(new ClientMessage.Read(1, new Query.Elections("", "", 1), false));
    world.away(false);
    long reads = leader.wire().reads();

    world.run(TTL_MILLIS);

    assertThat(leader.wire().reads() - reads).isEqualTo(1);
  }

  @Test
  void s10_ageOfAStaleReadCountsFromTheLastRenewal() {
    world.run(TTL_MILLIS + 100);

    leader.send(new ClientMessage.Read(1, new Query.Election(ELECTION), true));

    assertThat(leader.last(ServerMessage.ReadAnswer.class).ageMillis()).hasValue(100);
  }

  @Test
  void renewalsAreNoGapThatWouldRestartTheLeadersTimers() {
    standby.stop();
    assertThat(millisToNotice(Request.REVOCATION)).isLessThan(CALLS_MILLIS);
    world.run(TTL_MILLIS - 100);
    world.push(new StoreEvent.Changed(ELECTION));

    assertThat(millisUntil(() -> leader.holds().isEmpty())).isBetween(90L, 100 + CALLS_MILLIS);
  }
}
