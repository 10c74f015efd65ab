package dev.incumbent.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.agent.RemoteCandidacy.Reason;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.agent.RemoteCandidacy.Status;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.fencing.FencingToken;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The agent's safety decisions, in virtual time. */
class RemoteCandidacyTest {
  private static final long TIMEOUT = 900;

  private long now = -500;
  private long lease = TIMEOUT;
  private boolean isOverloaded;
  private RemoteCandidacy remote = newRemote(TIMEOUT);

  private RemoteCandidacy newRemote(long timeoutNanos) {
    return new RemoteCandidacy(() -> now, timeoutNanos, () -> isOverloaded);
  }

  /** A leadership whose lease the test moves. */
  private final class Grant {
    long deadline = now + lease;
    Optional<Cause> cause = Optional.empty();
    boolean isGivenUp;
    final CompletableFuture<?> released;

    Grant(long token) {
      StopSignal signal = fake(StopSignal.class, _ -> cause);
      Leadership leadership =
          fake(
              Leadership.class,
              method ->
                  switch (method) {
                    case "token" -> new FencingToken(token);
                    case "stopSignal" -> signal;
                    case "remaining" ->
                        Duration.ofNanos(isGivenUp ? 0 : Math.max(0, deadline - now));
                    case "giveUp" -> isGivenUp = true;
                    default -> throw new UnsupportedOperationException(method);
                  });
      released = remote.granted(leadership).toCompletableFuture();
    }
  }

  private static <T> T fake(Class<T> type, Function<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> answers.apply(method.getName())));
  }

  private Status call() {
    return remote.report(remote.heartbeat());
  }

  private Grant lead(long token) {
    Grant grant = new Grant(token);
    assertThat(call().state()).isEqualTo(State.LEADING);
    return grant;
  }

  private void assertLost(Reason reason) {
    Status status = call();
    assertThat(status.state()).isEqualTo(State.LOST);
    assertThat(status.reason()).contains(reason);
    assertThat(status.validNanos()).isZero();
  }

  @Test
  void a2_theTimeoutFollowsALongerLeaseAndLongPollsDoNot() {
    lease = 3 * TIMEOUT;
    Grant grant = lead(1);
    grant.deadline = now + 4 * TIMEOUT;
    assertThat(call().validNanos()).isEqualTo(4 * TIMEOUT);
    assertThat(remote.maxWaitNanos()).isEqualTo(TIMEOUT / 3);

    now += 4 * TIMEOUT - 1;
    grant.deadline = now + TIMEOUT;
    assertThat(remote.state()).isEqualTo(State.LEADING);
    now++;
    assertLost(Reason.NO_HEARTBEAT);
    assertThat(remote.wasSilent()).isTrue();
    assertThat(remote.timeoutNanos()).as("what a revocation waits for").isEqualTo(4 * TIMEOUT);
  }

  @Test
  void a2_aStandbyHasTheShortTimeoutAgain() {
    lease = 4 * TIMEOUT;
    lead(1);
    remote.confirm(1, WorkResult.NONE);
    assertThat(remote.wasSilent()).isFalse();
    now += TIMEOUT;
    assertLost(Reason.NO_HEARTBEAT);
  }

  @Test
  void noticesASilenceThatTheApplicationReportsBeforeTheTimeout() {
    lead(1);
    now += TIMEOUT - 1;
    remote.heartbeat();
    remote.leave(true, Optional.empty(), WorkResult.NONE);
    remote.heartbeat();
    assertThat(remote.wasSilent()).isTrue();
  }

  @Test
  void a1_computesValidityAgainForEachReply() {
    lead(1);
    now += 200;
    assertThat(call().validNanos()).isEqualTo(700);
    now += 200;
    assertThat(call().validNanos()).isEqualTo(500);
  }

  @Test
  void a1_countsTheValidityOfALongPollFromItsArrival() {
    Grant grant = lead(1);
    now += 300;
    long arrival = remote.heartbeat();
    assertThat(remote.maxWaitNanos()).isEqualTo(200);
    now += 200;
    assertThat(remote.report(arrival).validNanos()).isEqualTo(600);

    grant.deadline = now + TIMEOUT;
    assertThat(remote.report(arrival).validNanos()).as("one heartbeat's worth").isEqualTo(TIMEOUT);
  }

  @Test
  void a2_theReplyToALongPollIsNoHeartbeat() {
    Grant grant = lead(1);
    long arrival = remote.heartbeat();
    now += TIMEOUT - 1;
    grant.deadline = now + TIMEOUT;
    assertThat(remote.report(arrival).state()).isEqualTo(State.LEADING);
    now++;

    assertLost(Reason.NO_HEARTBEAT);
    assertThat(grant.isGivenUp).isTrue();
    assertThat(grant.released).isNotDone();
  }

  @Test
  void a2_aLateCallDoesNotReviveAStandby() {
    now += TIMEOUT;
    assertLost(Reason.NO_HEARTBEAT);
    assertThat(new Grant(1).released).isDone();
    assertThat(call().leadership()).isEmpty();
  }

  @Test
  void a3_releasesALeadershipThatNoReplyCarried() {
    Grant asked = new Grant(1);
    asked.cause = Optional.of(Cause.HANDOVER);
    assertThat(call().state()).isEqualTo(State.STANDBY);
    assertThat(asked.released).isDone();

    Grant unseen = new Grant(2);
    unseen.deadline += TIMEOUT;
    now += TIMEOUT;
    assertLost(Reason.NO_HEARTBEAT);
    assertThat(unseen.released).isDone();
    assertThat(unseen.isGivenUp).isFalse();
  }

  @Test
  void a3_aHandOverWaitsForTheConfirmation() {
    Grant grant = lead(1);
    grant.cause = Optional.of(Cause.HANDOVER);
    Status stopping = call();
    assertThat(stopping.state()).isEqualTo(State.STOPPING);
    assertThat(stopping.validNanos()).isPositive();
    assertThat(grant.released).isNotDone();

    remote.confirm(1, WorkResult.NONE);
    assertThat(grant.released).isDone();
    assertThat(call()).isEqualTo(new Status(State.STANDBY, Optional.empty(), Optional.empty(), 0));
  }

  @Test
  void a5_repeatedCallsDoNotAffectTheNextLeadership() {
    lead(1);
    remote.resign(1);
    assertThat(call().reason()).contains(Reason.RESIGNED);
    remote.confirm(1, WorkResult.NONE);
    Grant next = lead(2);

    remote.resign(1);
    remote.confirm(1, WorkResult.NONE);
    assertThat(call().state()).isEqualTo(State.LEADING);
    assertThat(next.released).isNotDone();
  }

  @Test
  void a3_leavingWithoutConfirmingAbandonsUntilALaterConfirmation() {
    Grant grant = lead(1);
    remote.leave(false, Optional.empty(), WorkResult.NONE);
    assertLost(Reason.LEFT);
    assertThat(grant.isGivenUp).isTrue();
    now += 100 * TIMEOUT;
    assertThat(remote.isForgotten()).isFalse();
    assertThat(grant.released).isNotDone();

    remote.confirm(1, WorkResult.NONE);
    assertThat(grant.released).isDone();
    assertThat(remote.isForgotten()).isTrue();
  }

  @Test
  void aLostLeaseEndsTheCandidacyPermanently() {
    Grant grant = lead(1);
    grant.deadline = now;
    assertLost(Reason.LEASE_LOST);
    remote.confirm(1, WorkResult.NONE);
    assertLost(Reason.LEASE_LOST);
  }

  @Test
  void a3_aShutdownWaitsForTheConfirmation() {
    Grant grant = lead(1);
    remote.shutDown();
    assertThat(call().state()).isEqualTo(State.STOPPING);
    assertThat(grant.released).isNotDone();
    remote.confirm(1, WorkResult.NONE);
    assertLost(Reason.SHUTDOWN);
  }

  @Test
  void a6_aWaitingPollAnnouncesTheElectionAndTheNextCallFetchesIt() {
    long arrival = remote.heartbeat();
    Grant grant = new Grant(1);
    var _ = remote.announce().thenRun(remote::reveal);

    assertThat(remote.report(arrival))
        .isEqualTo(new Status(State.ELECTED, Optional.empty(), Optional.empty(), 0));
    assertThat(call().state()).isEqualTo(State.LEADING);
    assertThat(grant.released).isNotDone();
  }

  @Test
  void a6_releasesAGrantThatIsNotFetchedWithinASecond() {
    remote = newRemote(5 * RemoteCandidacy.FETCH_NANOS);
    Grant grant = new Grant(1);
    grant.deadline += 5 * RemoteCandidacy.FETCH_NANOS;
    CompletableFuture<Boolean> fetched = remote.announce();
    now += RemoteCandidacy.FETCH_NANOS - 1;
    assertThat(remote.state()).isEqualTo(State.ELECTED);

    now++;
    assertLost(Reason.NOT_FETCHED);
    assertThat(fetched).isCompletedWithValue(false);
    assertThat(grant.released).isDone();
    assertThat(grant.isGivenUp).isFalse();
  }

  @Test
  void a6_waitsForABusyWorkerUntilItFetchesPromptly() {
    long second = RemoteCandidacy.FETCH_NANOS;
    remote = newRemote(5 * second);
    remote.assumeBusy();

    assertThat(fetchesAfter(1, 5 * second - 1)).isTrue();
    assertThat(fetchesAfter(2, second)).isTrue();
    assertThat(fetchesAfter(3, second - 1)).isTrue();
    assertThat(fetchesAfter(4, second)).isFalse();
    assertLost(Reason.NOT_FETCHED);
  }

  private boolean fetchesAfter(long token, long nanos) {
    Grant grant = new Grant(token);
    CompletableFuture<Boolean> fetched = remote.announce();
    now += nanos;
    grant.deadline += nanos;
    remote.heartbeat();
    remote.confirm(token, WorkResult.NONE);
    assertThat(grant.released).isDone();
    assertThat(grant.isGivenUp).isFalse();
    return fetched.join();
  }

  @Test
  void a6_releasesABusyWorkersGrantAfterTheHeartbeatTimeout() {
    remote = newRemote(5 * RemoteCandidacy.FETCH_NANOS);
    remote.assumeBusy();

    assertThat(fetchesAfter(1, 5 * RemoteCandidacy.FETCH_NANOS)).isFalse();
    assertLost(Reason.NO_HEARTBEAT);
  }

  @Test
  void a10_anIdleWorkerGetsAMinuteEvenIfTheOverloadEndsDuringItsLongPoll() {
    isOverloaded = true;
    remote.heartbeat();
    assertThat(remote.maxWaitNanos()).isEqualTo(RemoteCandidacy.PATIENCE_NANOS / 3);
    isOverloaded = false;
    now += RemoteCandidacy.PATIENCE_NANOS - 1;
    assertThat(call().state()).isEqualTo(State.STANDBY);

    now += TIMEOUT;
    assertLost(Reason.NO_HEARTBEAT);
  }

  @Test
  void a10_aDeadWorkerEndsDuringAnOverload() {
    isOverloaded = true;
    now += RemoteCandidacy.PATIENCE_NANOS;
    assertLost(Reason.NO_HEARTBEAT);
  }

  @Test
  void a10_anOfferWaitsForTheJobsTimeoutFromWhenItIsMade() {
    lease = 5 * RemoteCandidacy.FETCH_NANOS;
    isOverloaded = true;
    now += 2 * lease;

    assertThat(fetchesAfter(1, lease - 1)).isTrue();
    assertThat(fetchesAfter(2, lease)).isFalse();
    assertLost(Reason.NOT_FETCHED);
  }

  @Test
  void a10_anAttemptKeepsItsTimeout() {
    isOverloaded = true;
    Grant grant = lead(1);
    grant.deadline += TIMEOUT;
    now += TIMEOUT;
    assertLost(Reason.NO_HEARTBEAT);
  }

  @Test
  void aResultNeverCountsForALaterLeadership() {
    WorkResult returned = new WorkResult(true, false, false, Optional.empty());
    Grant first = lead(1);
    remote.confirm(1, returned);
    Grant second = lead(2);
    remote.leave(true, Optional.of(1L), returned);

    assertThat(first.released.join()).isEqualTo(returned);
    assertThat(second.released.join()).isEqualTo(WorkResult.NONE);
  }

  @Test
  void a8_workIsDeclinedIfNoReplyHasCarriedItsGrant() {
    Grant grant = new Grant(1);
    remote.leave(true, Optional.empty(), WorkResult.NONE);

    assertThat(grant.released.join()).isEqualTo(WorkResult.DECLINED);
  }

  @Test
  void a6_countsSilenceFromTheLastCallThatEarnedValidity() {
    now += 100;
    lead(1);
    now += TIMEOUT;
    assertLost(Reason.LEASE_LOST);
    assertThat(remote.silenceNanos()).isEqualTo(TIMEOUT);
  }

  @Test
  void a1_a3_noOrderOfEventsReleasesUnconfirmedWorkOrOutlastsTheLease() {
    int releasedAfterWork = 0;
    for (int seed = 0; seed < 2_000; seed++) {
      remote = newRemote(TIMEOUT);
      isOverloaded = seed % 2 == 0;
      releasedAfterWork += play(new Random(seed), "seed " + seed);
    }
    assertThat(releasedAfterWork).isGreaterThan(100);
  }

  private int play(Random random, String seed) {
    long token = 1;
    Grant grant = new Grant(token);
    long arrival = remote.heartbeat();
    boolean isWorking = false;
    int confirmed = 0;
    for (int step = 0; step < 40; step++) {
      now += random.nextInt(120);
      switch (random.nextInt(16)) {
        case 0 -> grant.cause = Optional.of(Cause.values()[random.nextInt(Cause.values().length)]);
        case 1 -> remote.resign(1 + random.nextLong(token));
        case 2 -> remote.confirm(token - 1, WorkResult.NONE);
        case 3 -> {
          confirmed += isWorking ? 1 : 0;
          isWorking = false;
          remote.confirm(token, WorkResult.NONE);
        }
        case 4 ->
            (random.nextBoolean()
                    ? (Runnable) remote::shutDown
                    : (Runnable) () -> remote.leave(false, Optional.empty(), WorkResult.NONE))
                .run();
        case 5, 6 -> grant = grant.released.isDone() ? new Grant(++token) : grant;
        case 7, 8 -> grant.deadline = grant.deadline > now ? now + TIMEOUT : grant.deadline;
        case 9, 10, 11 -> arrival = remote.heartbeat();
        default -> {
          long valid = remote.report(arrival).validNanos();
          isWorking |= valid > 0;
          assertThat(valid == 0 || arrival + valid <= grant.deadline).as(seed).isTrue();
        }
      }
      assertThat(isWorking && grant.released.isDone()).as(seed).isFalse();
    }
    return confirmed;
  }
}
