package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
  private static final int MANY = 1_000;

  private final SerialExecutor executor = new SerialExecutor(new TaskExecutor(), "test");

  @Test
  void runsOneAfterTheOtherInOrder() {
    AtomicInteger running = new AtomicInteger();
    List<Integer> ran = new ArrayList<>();
    CompletableFuture<Void> last = new CompletableFuture<>();

    for (int i = 0; i < MANY; i++) {
      int number = i;
      executor.execute(() -> {
        ran.add(running.incrementAndGet() == 1 ? number : -1);
        running.decrementAndGet();
      });
    }
    executor.execute(() -> last.complete(null));
    last.orTimeout(30, TimeUnit.SECONDS).join();

    assertThat(ran).isEqualTo(IntStream.range(0, MANY).boxed().toList());
  }

  @Test
  void isBusyUntilTheLastHasReturned() {
    CountDownLatch go = new CountDownLatch(1);
    assertThat(executor.isBusy()).isFalse();

    executor.execute(() -> Uninterruptibles.quietly(go));
    assertThat(executor.isBusy()).isTrue();
    go.countDown();

    Await.until("nothing runs", () -> !executor.isBusy());
  }

  @Test
  void aTaskThatKeepsItsTurnResumesBeforeOtherTasks() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    CompletableFuture<Thread> kept = new CompletableFuture<>();
    executor.execute(() -> {
      executor.keep();
      kept.complete(Thread.currentThread());
    });
    executor.execute(() -> ran.add("next"));
    Thread keeper = Await.answer(kept);
    Await.until("its thread is free", () -> !isRunning(keeper));
    assertThat(executor.isBusy()).isTrue();

    executor.resume(() -> ran.add("rest"), false);

    Await.until("both have run", () -> !executor.isBusy());
    assertThat(ran).containsExactly("rest", "next");
  }

  @Test
  void aTaskResumedBeforeItReturnsKeepsItsThread() {
    List<String> ran = new CopyOnWriteArrayList<>();
    executor.execute(() -> {
      executor.keep();
      executor.resume(() -> ran.add("rest on " + Thread.currentThread().getName()), false);
      ran.add("first");
    });

    Await.until("both have run", () -> !executor.isBusy() && ran.size() == 2);
    assertThat(ran).containsExactly("first", "rest on test");
  }

  @Test
  void c2_theSubmitterOfAnInlineTaskRunsNoOtherTask() throws Exception {
    List<Thread> threads = new CopyOnWriteArrayList<>();

    executor.execute(
        () -> {
          threads.add(Thread.currentThread());
          executor.execute(() -> threads.add(Thread.currentThread()), true);
        },
        true);

    Await.until("both have run", () -> threads.size() == 2 && !executor.isBusy());
    assertThat(threads).startsWith(Thread.currentThread()).doesNotHaveDuplicates();
    assertThat(executor.isOwnThread()).isFalse();
  }

  /** Of one thread only: the tests that run beside this one have executors of their own. */
  private static boolean isRunning(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(SerialExecutor.class.getName()));
  }

  @Test
  void knowsItsOwnThread() {
    CompletableFuture<Boolean> own = new CompletableFuture<>();

    executor.execute(() -> own.complete(executor.isOwnThread()));

    assertThat(own.orTimeout(10, TimeUnit.SECONDS).join()).isTrue();
    assertThat(executor.isOwnThread()).isFalse();
  }
}
