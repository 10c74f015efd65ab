package dev.incumbent.locks;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** How a lock ends while its body is still running (K-11). */
@Execution(ExecutionMode.CONCURRENT)
class LockEndTest extends LockFixture {
  private final Locks orders = orders(replica);
  private final CompletableFuture<String> outerWork = new CompletableFuture<>();

  @AfterEach
  void endOuterWork() {
    outerWork.complete("done");
  }

  @Test
  void passesOverABodyThatIsRevokedAfterItsMaximumHold() throws Exception {
    Locks limited =
        Locks.builder(replica, "orders").candidate("a").maxHold(Duration.ofSeconds(1)).build();
    Holder stuck = hold(limited, 1);
    Await.answer(stuck.lock().stopSignal().asStage());

    Holder next = revokeAndSucceed(stuck, limited);

    assertThat(next.lock().candidate().value()).isEqualTo("a~1#lock");
    assertThatThrownBy(stuck::finish).hasCauseInstanceOf(LockExpiredException.class);
    assertHeld(orders);
    assertHeld(orders(coordinator.connect()));
    assertThat(next.finish()).isEqualTo("done");
    Await.until(() -> LockQueue.count(replica.coordinator()) == 0);
  }

  @Test
  void findsAFreshNameForTheLongestCandidate() throws Exception {
    for (String name : List.of("a".repeat(250), "😀".repeat(62))) {
      Locks locks = Locks.builder(coordinator.connect(), "orders").candidate(name).build();
      assertThat(revokeAndSucceed(hold(locks, 1), locks).finish()).isEqualTo("done");
    }
  }

  private Holder revokeAndSucceed(Holder stuck, Locks locks) throws Exception {
    Leadership lock = stuck.lock();
    Call<Holder> next = start(() -> hold(locks, 1));
    Await.answer(replica.coordinator().elections().revoke(lock.election(), lock.token()));
    Await.until(() -> view(lock.election()).queue().size() == 1);
    assertThat(next.result()).isNotDone();
    endNow(lock);
    return next.answer();
  }

  @Test
  void localCallersWaitForABodyThatLostItsLeaseUntilTheClientCloses() throws Exception {
    Incumbent client = connect(Duration.ofSeconds(5));
    Holder stuck = hold(orders(client), 1);
    stuck.lock().giveUp("planted");
    awaitAbandoned(stuck.lock());
    endNow(stuck.lock());

    assertHeld(orders(client));
    Call<Object> local =
        start(() -> orders(client).call(1, LONG.dividedBy(2), LockFixture::neverRuns))
            .awaitBlocked();
    client.close();
    assertThatThrownBy(local::answer).hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  @Tag("client")
  @Tag("long")
  void passesOverABodyAMinuteAfterItLostItsLease() throws Exception {
    Holder stuck = hold(orders, 1);
    endNow(stuck.lock());

    assertThat(orders.call(1, LONG.multipliedBy(2), Leadership::token))
        .isGreaterThan(stuck.lock().token());
  }

  @Test
  void anOuterStopSignalOnlySetsTheSignalsOfTheLocksInside() throws Exception {
    Locks customers = Locks.builder(replica, "customers").build();
    LockBody<Cause, Exception> body =
        lock -> {
          coordinator.revoke("service");
          Cause cause = Await.answer(lock.stopSignal().asStage());
          assertHeld(orders(coordinator.connect()));
          assertThat(view(lock.election()).holder().orElseThrow().withdrawn()).isEmpty();
          return cause;
        };

    Cause cause = lead().call(() -> customers.call(1, LONG, _ -> orders.call(1, LONG, body)));

    assertThat(cause).isEqualTo(Cause.HANDOVER);
  }

  @Test
  void abandonsALockWhoseOuterWorkHasEndedWithoutASignal() throws Exception {
    Locks locks = orders(connect(Duration.ofSeconds(5)));
    Leadership outer = lead();
    LockBody<Object, Exception> body =
        lock -> {
          outerWork.complete("timed out");
          awaitAbandoned(lock);
          assertThat(lock.remaining()).isZero();
          endNow(lock);
          return start(() -> locks.call(1, LONG.dividedBy(2), _ -> "retried")).answer();
        };

    assertThatThrownBy(() -> CurrentLeadership.call(outer, () -> locks.call(1, LONG, body)))
        .isInstanceOfSatisfying(
            LockExpiredException.class, e -> assertThat(e.result()).isEqualTo("retried"));
  }

  @Test
  void doesNotFollowAPropagatedLeadership() throws Exception {
    Locks customers = Locks.builder(replica, "customers").build();
    Leadership outer = lead();
    LockBody<Boolean, Exception> body =
        lock -> {
          outer.giveUp("planted");
          return lock.stopSignal().await(Duration.ofMillis(5 * LockAttempt.POLL_MILLIS));
        };
    Callable<Boolean> task = () -> customers.call(1, LONG, _ -> orders.call(1, LONG, body));

    assertThat(outer.call(() -> CurrentLeadership.wrapCallable(task)).call()).isFalse();
  }

  @Test
  void endsAllKeysOfACallWithAnyOfThem() throws Exception {
    Holder stuck = hold(orders, 1, 2);
    Leadership first = coordinator.awaitLeadership(orders.electionOf(2).value());

    coordinator.revoke(stuck.lock().election().value());
    endNow(stuck.lock());

    Await.until(() -> first.remaining().isZero());
    endNow(first);
    assertThat(orders.call(2, LONG.dividedBy(2), Leadership::token)).isGreaterThan(first.token());
  }

  private Leadership lead() {
    coordinator.connect().lead("service", _ -> outerWork.join());
    return coordinator.awaitLeadership("service");
  }

  private void awaitAbandoned(Leadership lock) {
    Await.until(() ->
        view(lock.election())
            .holder()
            .orElseThrow()
            .withdrawn()
            .equals(Optional.of(EndReason.ABANDONED)));
  }

  /** Saves waiting for the rest of the lease. */
  private void endNow(Leadership lock) throws Exception {
    Await.answer(
        replica
            .coordinator()
            .elections()
            .operate(lock.election(), new OperatorAct.ConfirmDead(lock.token())));
  }

  private static void assertHeld(Locks locks) {
    assertThatThrownBy(() -> locks.call(1, ZERO, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
  }
}
