package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CallFutureTest {
  private final ConcurrentLinkedQueue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private final CallFuture<String, Integer> answer =
      new CallFuture<>(String::length, callbacks::add);

  private CompletableFuture<Object> waiter() {
    CompletableFuture<Object> joined = new CompletableFuture<>();
    Thread waits =
        Daemon.thread(
            "test-joins",
            () -> {
              try {
                joined.complete(answer.join());
              } catch (RuntimeException e) {
                joined.complete(e);
              }
            });
    waits.start();
    Await.until("it waits", () -> waits.getState() == Thread.State.WAITING);
    return joined;
  }

  @Test
  void wakesOnlyTheWaitingThread() throws Exception {
    CompletableFuture<Object> joined = waiter();

    answer.answered("four");

    assertThat(Await.answer(joined)).isEqualTo(4);
    assertThat(callbacks).isEmpty();
    assertThat(answer).isCompletedWithValue(4);
  }

  @Test
  void c2_completesOnTheCallbackExecutorIfNoThreadWaits() {
    CompletableFuture<Thread> ran = answer.thenApply(_ -> Thread.currentThread());

    answer.answered("four");

    assertThat(answer).isNotDone();
    assertThat(ran).isNotDone();
    callbacks.remove().run();
    assertThat(ran).isCompletedWithValue(Thread.currentThread());
  }

  @Test
  void completesOnTheCallbackExecutorAfterAWaiterTimesOut() {
    assertThatThrownBy(() -> answer.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);

    answer.answered("four");
    callbacks.remove().run();

    assertThat(answer).isCompletedWithValue(4);
  }

  @Test
  void failsAsWhatIsHungOnAFutureDoes() {
    answer.failed(Failure.of(FailureCode.UNAVAILABLE, "away"));

    assertThatThrownBy(answer::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(UnavailableException.class);
    assertThatThrownBy(answer::get)
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(UnavailableException.class);
  }

  @Test
  void completionByTheUserWakesTheWaitingThread() throws Exception {
    CompletableFuture<Object> joined = waiter();

    var _ = answer.orTimeout(1, TimeUnit.MILLISECONDS);

    assertThat(Await.answer(joined))
        .isInstanceOfSatisfying(
            CompletionException.class,
            e -> assertThat(e).hasCauseInstanceOf(TimeoutException.class));
  }
}
