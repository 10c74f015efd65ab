package dev.incumbent.locks;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class LocksTest extends LockFixture {
  private final Locks orders = orders(replica);
  private final Locks other = orders(coordinator.connect());

  @Test
  void k1_runsTheBodyOnTheCallersThreadAndPassesItsException() throws Exception {
    Thread thread =
        orders.call(
            1,
            ChronoUnit.FOREVER.getDuration(),
            lock -> {
              assertThat(CurrentLeadership.find()).contains(lock);
              assertThat(view(lock.election()).holder().orElseThrow().revocation())
                  .isEqualTo(Revocation.AFTER_LEASE);
              return Thread.currentThread();
            });
    IOException planted = new IOException("planted");

    assertThat(thread).isSameAs(Thread.currentThread());
    assertThatThrownBy(() ->
            orders.call(
                1,
                LONG,
                _ -> {
                  throw planted;
                }))
        .isSameAs(planted)
        .hasNoSuppressedExceptions();
    assertThat(CurrentLeadership.find()).isEmpty();
    assertThat(other.call(1, LONG, Leadership::token)).isNotNull();
  }

  @Test
  void k1_excludesThreadsAndReplicasWithIncreasingTokens() throws Exception {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    AtomicBoolean inside = new AtomicBoolean();
    LockBody<Boolean, InterruptedException> body =
        lock -> {
          assertThat(inside.getAndSet(true)).isFalse();
          tokens.add(lock.token().value());
          Thread.sleep(1);
          return inside.getAndSet(false);
        };
    List<Call<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Locks locks = List.of(orders, other, orders(replica)).get(i % 3);
      calls.add(start(() -> locks.call(1, LONG, body)));
    }
    for (Call<Boolean> call : calls) {
      call.answer();
    }

    assertThat(tokens).hasSize(60).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void k2_aNamedLockIsTheElectionOfItsName() throws Exception {
    NamedLock backup =
        Locks.builder(replica, "backup").fencedBy(new SingleScope(true)).buildNamed();
    var service = coordinator.connect().lead("backup", it -> it.stopSignal().await());
    coordinator.awaitLeadership("backup");

    assertThatThrownBy(() -> backup.call(ZERO, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
    service.close();
    assertThat(backup.call(LONG, Leadership::election)).isEqualTo(new ElectionName("backup"));
  }

  @Test
  void k3_rejectsBadSettingsAndArguments() {
    assertThatIllegalArgumentException()
        .isThrownBy(Locks.builder(replica, "a").fencedBy(new SingleScope(true))::build)
        .withMessageContaining("Fence 'single' serves one election");
    assertThatIllegalArgumentException()
        .isThrownBy(Locks.builder(replica, "a").maxHold(ZERO)::build);
    assertThatIllegalArgumentException().isThrownBy(Locks.builder(replica, "a/lock/1")::buildNamed);
    assertThatIllegalArgumentException().isThrownBy(() -> Locks.builder(replica, "a".repeat(201)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> orders.call(1, SHORT.negated(), LockFixture::neverRuns));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> orders.callAll(List.of(), LONG, LockFixture::neverRuns));
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k3_keepsNothingPerKey() throws Exception {
    for (int key = 0; key < 2_000; key++) {
      orders.call(key, LONG, lock -> lock);
    }

    var elections = replica.coordinator().elections();
    var page = Await.answer(elections.list("", "", 1_000, Freshness.LINEARIZABLE));
    assertThat(page.value().elections()).hasSize(256);
    Await.until(() -> LockQueue.count(replica.coordinator()) == 0);
    assertThat(replica.coordinator().problems()).isEmpty();
  }

  @Test
  void k4_servesThreadsInOrderAndAnotherReplicaBeforeThem() throws Exception {
    List<String> served = new CopyOnWriteArrayList<>();
    Holder holder = hold(orders, 1);
    List<Call<Boolean>> calls = new ArrayList<>();
    for (String name : List.of("a", "b", "c", "d")) {
      calls.add(start(() -> orders.call(1, LONG, _ -> served.add(name))).awaitBlocked());
    }
    calls.add(start(() -> other.call(1, LONG, _ -> served.add("other"))));
    Await.until(() -> view(orders.electionOf(1)).queue().size() == 1);

    holder.finish();
    for (Call<Boolean> call : calls) {
      call.answer();
    }

    assertThat(served).containsExactly("other", "a", "b", "c", "d");
  }

  @Test
  void k5_neverRunsTheBodyAfterATimeoutAndReleasesTheLateGrant() throws Exception {
    Holder holder = hold(orders, 1);
    for (Duration wait : List.of(ZERO, SHORT, ZERO, SHORT)) {
      for (Locks locks : List.of(orders, other)) {
        assertThatThrownBy(() -> locks.call(1, wait, LockFixture::neverRuns))
            .isInstanceOf(LockTimeoutException.class)
            .hasMessageContaining("key '1' of 'orders'");
      }
    }
    Await.until(() -> view(orders.electionOf(1)).queue().size() == 1);

    holder.finish();

    assertThat(orders.call(1, LONG, Leadership::token)).isGreaterThan(holder.lock().token());
  }

  @Test
  void k5_anInterruptEndsTheWait() throws Exception {
    Holder holder = hold(orders, 1);
    for (Locks locks : List.of(orders, other)) {
      Call<Object> call = start(() -> locks.call(1, LONG, LockFixture::neverRuns)).awaitBlocked();
      call.thread().interrupt();
      assertThatThrownBy(call::answer).hasCauseInstanceOf(InterruptedException.class);
    }

    holder.finish();
    assertThat(other.call(1, LONG, Leadership::token)).isGreaterThan(holder.lock().token());
  }

  @Test
  void k5_aWaitOfZeroAwaitsThisProcessesOwnRelease() throws Exception {
    for (int i = 0; i < 300; i++) {
      assertThat(orders(replica).call(1, ZERO, Leadership::token)).isNotNull();
    }
  }

  @Test
  void k5_aTimeoutNamesTheFenceThatCannotBeClaimed() {
    NamedLock backup =
        Locks.builder(replica, "backup").fencedBy(new SingleScope(false)).buildNamed();

    for (Duration wait : List.of(ZERO, Duration.ofSeconds(1))) {
      assertThatThrownBy(() -> backup.call(wait, LockFixture::neverRuns))
          .isInstanceOf(LockTimeoutException.class)
          .hasMessageContaining("planted");
    }
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k6_shortWaitsOutlastADeadHolder() throws Exception {
    Holder dead = hold(orders(connect(Duration.ofSeconds(7))), 1);
    Runnable wake = coordinator.cutOff(dead.lock().election().value());
    Locks caller = orders(connect(Duration.ofSeconds(3)));
    caller.call(2, LONG, lock -> lock);

    assertThatThrownBy(() -> caller.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);

    Await.until(() -> view(dead.lock().election()).holder().isEmpty());
    assertThat(caller.call(1, LONG, Leadership::token)).isGreaterThan(dead.lock().token());
    wake.run();
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k6_waitsOfZeroBetweenShortWaitsOutlastADeadHolder() throws Exception {
    Holder dead = hold(orders(connect(Duration.ofSeconds(3))), 1);
    Runnable wake = coordinator.cutOff(dead.lock().election().value());
    Locks caller = orders(connect(Duration.ofSeconds(3)));

    Await.until(() -> acquires(caller, SHORT) || acquires(caller, ZERO));
    wake.run();
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k6_stopsWatchingALiveHolder() throws Exception {
    Incumbent client = connect(Duration.ofSeconds(5));
    Holder holder = hold(orders(client), 1);

    assertThatThrownBy(() -> orders.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);

    Await.until(() -> LockQueue.count(replica.coordinator()) == 0);
    assertThat(view(holder.lock().election()).queue()).isEmpty();
    assertThat(holder.finish()).as("the lease was renewed").isEqualTo("done");
  }

  @Test
  void k6_theNextCallerTakesOverTheWatchWithItsOwnKey() throws Exception {
    Holder holder = hold(other, 1);
    long neighbour = neighbourOf(orders, 1);
    orders.call(2, LONG, lock -> lock);
    assertThatThrownBy(() -> orders.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);

    Await.until(() -> view(holder.lock().election()).queue().size() == 1);
    LockBody<Leadership, RuntimeException> body =
        lock -> {
          Await.until(() ->
              view(lock.election())
                  .holder()
                  .orElseThrow()
                  .metadata()
                  .equals(LockNames.metadata("" + neighbour)));
          return lock;
        };

    Call<Leadership> next = start(() -> orders.call(neighbour, LONG, body)).awaitBlocked();

    holder.finish();
    assertThat(next.answer().token().value()).isEqualTo(holder.lock().token().value() + 1);
  }

  @Test
  void k7_aBodyThatReturnsAfterItsLeaseReportsItsResult() throws Exception {
    Holder holder = hold(orders, 1);
    coordinator.pause(holder.lock().election().value()).run();

    assertThatThrownBy(holder::finish)
        .cause()
        .isInstanceOfSatisfying(
            LockExpiredException.class,
            e -> {
              assertThat(e.code()).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
              assertThat(e.result()).isEqualTo("done");
            });
    assertThat(orders.call(1, LONG, Leadership::token)).isGreaterThan(holder.lock().token());
  }

  @Test
  void k7_aBodyThatThrowsAfterItsLeaseKeepsItsException() {
    IOException planted = new IOException("planted");
    LockBody<Object, IOException> body =
        lock -> {
          coordinator.pause(lock.election().value()).run();
          throw planted;
        };

    assertThatThrownBy(() -> orders.call(1, LONG, body)).isSameAs(planted);
    assertThat(planted.getSuppressed()).singleElement().isInstanceOf(LockExpiredException.class);
  }

  @Test
  void k7_theMaximumHoldOnlySetsTheStopSignal() throws Exception {
    Locks limited = Locks.builder(replica, "orders").maxHold(Duration.ofSeconds(1)).build();
    Holder holder = hold(limited, 1);

    assertThat(Await.answer(holder.lock().stopSignal().asStage())).isEqualTo(Cause.HANDOVER);
    assertThatThrownBy(() -> other.call(1, ZERO, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
    assertThat(holder.finish()).isEqualTo("done");
    assertThat(limited.call(1, LONG, Leadership::token)).isGreaterThan(holder.lock().token());
    Await.until(() -> LockQueue.count(replica.coordinator()) == 0);
  }

  @Test
  void k7_keepsTheFirstKeyWhileItWaitsBeyondTheMaximumHold() throws Exception {
    Locks limited = Locks.builder(replica, "orders").maxHold(Duration.ofSeconds(1)).build();
    Holder last = hold(other, 1); // Key 2 is in election 13, and key 1 in election 183.
    Call<Leadership> both =
        start(() -> limited.callAll(List.of(1, 2), LONG, _ -> limited.call(2, ZERO, own -> own)));
    Leadership first = coordinator.awaitLeadership(limited.electionOf(2).value());
    Await.answer(first.stopSignal().asStage());

    last.finish();

    assertThat(both.answer().token()).isEqualTo(first.token());
  }

  @Test
  void k7_acquiresTheFirstKeyAgainIfItIsLostAfterTheMaximumHold() throws Exception {
    Locks limited = Locks.builder(replica, "orders").maxHold(Duration.ofSeconds(1)).build();
    Holder last = hold(other, 1);
    Call<Leadership> both =
        start(() -> limited.callAll(List.of(1, 2), LONG, _ -> limited.call(2, ZERO, own -> own)));
    Leadership first = coordinator.awaitLeadership(limited.electionOf(2).value());
    Await.answer(first.stopSignal().asStage());
    first.giveUp("planted");

    last.finish();

    assertThat(both.answer().token()).isGreaterThan(first.token());
  }

  @Test
  void k9_revokingAnyKeyOfACallSetsItsStopSignal() throws Exception {
    Holder holder = hold(orders, 1, 2);
    int first = orders.electionOf(1).equals(holder.lock().election()) ? 2 : 1;

    coordinator.revoke(orders.electionOf(first).value());

    assertThat(holder.lock().stopSignal().await(LONG)).isTrue();
  }

  @Test
  void k9_closingEndsWaitsAndAwaitsTheBody() throws Exception {
    Holder holder = hold(orders, 1);
    hold(other, 2);
    Call<Object> local = start(() -> orders.call(1, LONG, LockFixture::neverRuns)).awaitBlocked();
    Call<Object> remote = start(() -> orders.call(2, LONG, LockFixture::neverRuns)).awaitBlocked();

    Call<Boolean> closing = start(() -> close(replica));

    assertThat(Await.answer(holder.lock().stopSignal().asStage())).isEqualTo(Cause.CLOSING);
    assertThatThrownBy(remote::answer).hasCauseInstanceOf(UnavailableException.class);
    assertThatThrownBy(local::answer).hasCauseInstanceOf(UnavailableException.class);
    assertThat(closing.result()).isNotDone();
    assertThat(holder.finish()).isEqualTo("done");
    closing.answer();
    assertThat(view(holder.lock().election()).holder()).isEmpty();
    Await.until(() -> LockQueue.count(replica.coordinator()) == 0);
  }

  @Test
  void k9_aBodyCanCloseItsOwnClient() throws Exception {
    assertThat(orders.<Boolean, RuntimeException>call(1, LONG, _ -> close(replica))).isTrue();
  }

  @Test
  void k9_aBodyCanCloseItsOwnClientAfterAnotherKeyHadTheSameToken() throws Exception {
    LockBody<Boolean, Exception> body =
        lock -> {
          Holder same = hold(orders, 2);
          assertThat(same.lock().token()).isEqualTo(lock.token());
          same.finish();
          return close(replica);
        };

    assertThat(orders.call(1, LONG, body)).isTrue();
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void k9_aBodyThatOutlastsTheCloseLeavesNothingBehind() throws Exception {
    Incumbent client = connect(Duration.ofSeconds(3));
    Holder holder = hold(orders(client), 1);

    client.close();

    assertThatThrownBy(holder::finish).hasCauseInstanceOf(LockExpiredException.class);
    assertThatThrownBy(() -> orders(client).call(1, LONG, LockFixture::neverRuns))
        .isInstanceOf(UnavailableException.class);
    Await.until(() -> LockQueue.count(client.coordinator()) == 0);
  }

  @Test
  void returnsTheResultAlthoughTheReleaseCannotBeSent() throws Exception {
    Runnable reconnect = orders.call(1, LONG, lock -> coordinator.cutOff(lock.election().value()));

    assertThatThrownBy(() -> orders.call(1, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
    reconnect.run();
    assertThat(other.call(1, LONG, Leadership::token)).isNotNull();
  }

  @Test
  void k9_reportsWaitsHoldsAndTimeouts() throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    LockListener listener =
        new LockListener() {
          @Override
          public void acquired(String name, Duration waited) {
            events.add("acquired " + name);
            throw new IllegalStateException("planted");
          }

          @Override
          public void timedOut(String name, Duration waited) {
            events.add("timed out " + (waited.compareTo(SHORT) >= 0));
          }

          @Override
          public void released(String name, Duration held, boolean expired) {
            events.add("released " + expired);
          }
        };
    Locks locks = Locks.builder(replica, "orders").candidate("a").listener(listener).build();
    hold(other, 2);

    assertThatThrownBy(() -> locks.call(2, SHORT, LockFixture::neverRuns))
        .isInstanceOf(LockTimeoutException.class);
    locks.call(1, LONG, _ -> locks.call(1, ZERO, inner -> inner));

    assertThat(events).containsExactly("timed out true", "acquired orders", "released false");
    Await.until(() -> !view(locks.electionOf(1)).history().isEmpty());
    var end = view(locks.electionOf(1)).history().getFirst();
    assertThat(end.detail()).matches("\\[job lock=1 wait=\\d+ timeouts=1]");
    assertThat(end.candidate().value()).isEqualTo("a#lock");
  }

  private static boolean acquires(Locks locks, Duration wait) {
    try {
      return locks.call(1, wait, _ -> true);
    } catch (LockTimeoutException | InterruptedException _) {
      return false;
    }
  }

  private static boolean close(Incumbent client) {
    client.close();
    return true;
  }

  private record SingleScope(boolean isReachable) implements Fence {
    @Override
    public String name() {
      return "single";
    }

    @Override
    public void claim(Claim claim) {
      if (!isReachable) {
        throw new IllegalStateException("planted");
      }
    }
  }
}
