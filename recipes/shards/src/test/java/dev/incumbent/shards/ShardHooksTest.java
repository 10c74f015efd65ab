package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** H-6 in chosen orders, on real threads. */
@Tag("client")
@Execution(ExecutionMode.CONCURRENT)
class ShardHooksTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Executor THREADS = it -> Daemon.start("test", it);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final List<Incumbent> clients = new ArrayList<>();
  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private final CountDownLatch gate = new CountDownLatch(1);
  private final CompletableFuture<Shards> self = new CompletableFuture<>();
  private final CompletableFuture<Leadership> first = new CompletableFuture<>();

  @AfterEach
  void closeAll() {
    gate.countDown();
    clients.forEach(Incumbent::close);
    coordinator.close();
  }

  /** With hooks that record their runs. */
  private Shards.Builder member(String name, Duration ttl) {
    clients.add(Incumbent.connect(coordinator.uri(), ClientConfig.of(name).withTtl(ttl)));
    return Shards.of(clients.getLast(), "g")
        .count(1)
        .address(name)
        .initialDelay(Duration.ZERO)
        .onOpen(shard -> {
          first.complete(shard.leadership());
          events.add(name + " open");
        })
        .onClose(shard -> events.add(name + (isValid(shard) ? " close" : " late close")));
  }

  private Shards.Builder member(String name) {
    return member(name, Duration.ofMinutes(1)).drainTimeout(HOUR);
  }

  private Shards.Builder shortLived(String name) {
    return member(name, Duration.ofSeconds(3)).drainTimeout(SECOND);
  }

  private static boolean isValid(Shard shard) {
    return !shard.leadership().remaining().isZero();
  }

  private boolean block(String event) throws InterruptedException {
    events.add(event);
    gate.await();
    return events.add(event + " returned");
  }

  private void awaitEvent(String event) {
    Await.until(() -> event + " in " + events, () -> events.contains(event));
  }

  /** Gives what must not happen the time to happen. */
  private void assertStays(String... expected) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(500);
    assertThat(events).containsExactly(expected);
  }

  private static <T> FutureTask<T> fork(Executor executor, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    executor.execute(task);
    return task;
  }

  @Test
  void h6_anOpeningShardIsNeitherServedNorRoutedTo() throws Exception {
    Shards a = member("a").onOpen(_ -> block("open")).start(_ -> events.add("work"));
    Shards router = member("router").build();
    awaitEvent("open");
    Await.until(() -> router.status().members() == 1);

    assertThat(router.awaitOwner(0, SECOND)).isEmpty();
    assertThat(a.ownerOf(0)).isEmpty();
    assertThat(a.owned()).isEmpty();
    assertThat(router.status().unowned()).isOne();
    assertThatThrownBy(() -> a.call(0, () -> 1)).isInstanceOf(NotOwnerException.class);

    gate.countDown();
    assertThat(router.awaitOwner(0, HOUR)).map(ShardOwner::address).contains("a");
    awaitEvent("work");
    a.close();
    assertThat(events).containsExactly("open", "open returned", "work", "a close");
  }

  @Test
  void h6_aHandOverClosesAfterALeadershipCallAndBeforeTheNextOpen() throws Exception {
    Shards a = member("a").build();
    a.join();
    Balance.await(a);
    Shards b = member("b").start();
    Balance.await(a, b);
    var _ = fork(THREADS, () -> first.get().call(() -> block("call")));
    awaitEvent("call");

    var drained = a.drain();
    first.get().stopSignal().await();
    assertStays("a open", "call");
    gate.countDown();

    Await.answer(drained);
    Balance.await(b);
    assertThat(events).containsExactly("a open", "call", "call returned", "a close", "b open");
  }

  @Test
  void h6_closesAfterALateCallOfAPropagatedTaskAndRefusesTheNext() throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    Shards a =
        member("a")
            .onClose(_ -> {
              events.add("close");
              closed.await();
            })
            .startAsync(_ -> self);
    Balance.await(a);
    Executor propagating = first.get().executor(THREADS);
    var _ = a.drain();
    first.get().stopSignal().await();
    var unusedCall = fork(propagating, () -> a.call(0, () -> block("call")));
    awaitEvent("call");

    self.complete(a);
    assertStays("a open", "call");
    gate.countDown();
    awaitEvent("close");

    FutureTask<Integer> tooLate = fork(propagating, () -> a.call(0, () -> 1));
    assertThatThrownBy(tooLate::get).hasCauseInstanceOf(NotOwnerException.class);
    closed.countDown();
  }

  @Test
  void h6_hooksCallTheirOwnShardEvenAfterTheStopSignalAndCloseTheirGroup() throws Exception {
    ShardHook calls = _ -> self.get().call(0, () -> events.add("in " + Shard.current().number()));
    self.complete(
        member("a")
            .onOpen(shard -> {
              calls.run(shard);
              self.get().close();
              shard.stopSignal().await();
              calls.run(shard);
              Thread.currentThread().interrupt();
            })
            .onClose(shard -> {
              TimeUnit.MILLISECONDS.sleep(1);
              self.get().close();
              calls.run(shard);
            })
            .start(_ -> events.add("work")));

    awaitEvent("in 0");
    self.get().close();

    assertThat(events).containsExactly("in 0", "in 0", "in 0");
    assertThat(self.get().status().failures()).isZero();
  }

  @Test
  void h6_failedWorkIsClosedUnderItsLeaseAfterTheLastCall() throws Exception {
    CompletableFuture<Void> work = new CompletableFuture<>();
    Shards a = member("a").startAsync(_ -> work.isDone() ? self : work);
    self.complete(a);
    Balance.await(a);
    var _ = fork(THREADS, () -> a.call(0, () -> block("call")));
    awaitEvent("call");

    work.completeExceptionally(new IOException("planted"));
    assertThatThrownBy(() -> a.call(0, () -> 1)).isInstanceOf(NotOwnerException.class);
    assertStays("a open", "call");
    gate.countDown();

    Await.until(() -> a.status().failures() == 1 && a.owned().size() == 1);
    assertThat(events).containsExactly("a open", "call", "call returned", "a close", "a open");
  }

  @Test
  void h6_aFailedOpenIsFailingWorkAndIsNotClosed() {
    ShardHook fails =
        _ -> {
          throw new AssertionError("planted");
        };
    Shards a = member("a").onOpen(fails).start(_ -> events.add("work"));

    Await.until(() -> !clients.getFirst().coordinator().problems().isEmpty());

    assertThat(clients.getFirst().coordinator().problems())
        .singleElement()
        .returns("Shard 0 failed: AssertionError: planted", WorkProblem::cause);
    a.close();
    assertThat(events).isEmpty();
  }

  @Test
  void h6_aFailedCloseIsCountedAndTheShardMoves() {
    ShardHook fails =
        _ -> {
          throw new IOException("planted");
        };
    Shards a = member("a").onClose(fails).start();
    Balance.await(a);
    Shards b = member("b").start();
    Balance.await(a, b);

    a.close();

    Balance.await(b);
    assertThat(a.status().failures()).isOne();
  }

  @Test
  void h6_theNextOpenWaitsForALateClose() throws Exception {
    ShardHook late =
        shard -> {
          block("close " + isValid(shard));
          shard.leadership().requireValid();
        };
    Shards a = shortLived("a").onClose(late).start();
    Balance.await(a);
    Runnable reconnect = coordinator.cutOff("g/shard/0");
    awaitEvent("close false");
    Await.until(() -> a.status().members() == 0);

    reconnect.run();
    Await.until(() -> a.status().members() == 1);
    TimeUnit.SECONDS.sleep(3);
    assertStays("a open", "close false");
    gate.countDown();

    Balance.await(a);
    assertThat(events).containsExactly("a open", "close false", "close false returned", "a open");
    assertThat(a.status().failures()).isZero();
  }

  @Test
  void h6_anAbandonedOpenIsClosedLate() {
    Shards a = shortLived("a").onOpen(_ -> block("open")).start(_ -> events.add("work"));
    awaitEvent("open");
    a.close();
    Balance.await(shortLived("b").start());

    gate.countDown();

    awaitEvent("a late close");
    assertThat(events).containsExactly("open", "b open", "open returned", "a late close");
  }

  @Test
  void h6_aCloseThatHangsIsAbandoned() {
    Shards a = shortLived("a").onClose(_ -> block("close")).start();
    Balance.await(a);
    Shards b = shortLived("b").start();
    Balance.await(a, b);

    a.close();

    Balance.await(b);
    assertThat(events).containsExactly("a open", "close", "b open");
  }

  @Test
  void h6_aCloseThatHangsAfterAFailureIsAbandonedAtTheDrainTimeout() throws Exception {
    Duration drainTimeout = Duration.ofSeconds(8);
    member("a", Duration.ofSeconds(3))
        .drainTimeout(drainTimeout)
        .onClose(_ -> block("close"))
        .startAsync(_ -> CompletableFuture.failedStage(new IOException("planted")));
    awaitEvent("close");
    long startNanos = System.nanoTime();

    clients.add(coordinator.connect());
    clients.get(1).lead("g/shard/0", _ -> events.add("successor"));
    awaitEvent("successor");

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isBetween(drainTimeout.minus(SECOND), drainTimeout.multipliedBy(2).minus(SECOND));
  }

  @Test
  void h6_theStopCallbackOfFailedWorkDoesNotInterruptItsClose() throws Exception {
    Shards a =
        member("a")
            .onClose(it -> block("close " + isValid(it)))
            .start(shard -> {
              shard.stopSignal().asStage().thenRun(Thread.currentThread()::interrupt);
              throw new IOException("planted");
            });
    awaitEvent("close true");

    var drained = a.drain();
    first.get().stopSignal().await();
    assertStays("a open", "close true");
    gate.countDown();

    Await.answer(drained);
    assertThat(events).containsExactly("a open", "close true", "close true returned");
  }

  /** As a tracing decorator does. */
  @Test
  void h6_closesOnACoordinatorThatWrapsItsLeaderships() throws Exception {
    Coordinator wrapping = decorate(Coordinator.class, coordinator.connect().coordinator());
    clients.add(Incumbent.with(wrapping));
    Shards a =
        Shards.of(clients.getFirst(), "g").count(1).onClose(_ -> events.add("close")).start();
    assertThat(a.awaitOwner(0, Duration.ofSeconds(20))).isPresent();

    a.close();

    assertThat(events).containsExactly("close");
  }

  private static <T> T decorate(Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          if (method.getName().equals("campaign") && arguments[1] instanceof AsyncLeaderTask task) {
            arguments[1] = (AsyncLeaderTask) it -> task.begin(decorate(Leadership.class, it));
          }
          return method.invoke(target, arguments);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void h6_closesWhenTheIncumbentIsClosedFirst() {
    Balance.await(member("a").start());

    clients.getFirst().close();

    assertThat(events).containsExactly("a open", "a close");
  }
}
