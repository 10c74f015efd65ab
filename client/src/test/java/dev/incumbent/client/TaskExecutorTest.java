package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TaskExecutorTest {
  private static final int MANY = 200;

  private final TaskExecutor executor = new TaskExecutor();

  private Thread run(String name, Runnable work) {
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    executor.execute(
        name,
        () -> {
          work.run();
          ran.complete(Thread.currentThread());
        });
    return ran.orTimeout(10, TimeUnit.SECONDS).join();
  }

  @Test
  void runsTasksConcurrentlyEvenIfEachWaitsForAllOthers() throws Exception {
    CountDownLatch met = new CountDownLatch(MANY);
    CountDownLatch returned = new CountDownLatch(MANY);

    for (int i = 0; i < MANY; i++) {
      executor.execute(
          "test-" + i,
          () -> {
            met.countDown();
            Uninterruptibles.quietly(met);
            returned.countDown();
          });
    }

    assertThat(returned.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void runsWorkForWhichNoThreadCouldBeHadOnceOneCan() {
    AtomicInteger tries = new AtomicInteger();
    TaskExecutor scarce =
        new TaskExecutor(thread -> {
          if (tries.incrementAndGet() == 1) {
            throw new OutOfMemoryError("made up");
          }
          thread.start();
        });
    CompletableFuture<Void> ran = new CompletableFuture<>();

    scarce.execute("test-scarce", () -> ran.complete(null));
    assertThat(ran).isNotDone();
    scarce.startIfNeeded();

    assertThat(ran).succeedsWithin(30, TimeUnit.SECONDS);
  }

  @Test
  void namesAThreadAfterItsWork() {
    String[] name = new String[1];

    run("test-a", () -> name[0] = Thread.currentThread().getName());

    assertThat(name[0]).isEqualTo("test-a");
  }

  @Test
  void usesAThreadAgainAndKeepsNoInterruptOfTheWorkBefore() {
    Thread first = run("test-a", () -> Thread.currentThread().interrupt());
    boolean[] interrupted = new boolean[1];
    // Only a thread that waits already is taken.
    Await.until("it waits for work", () -> first.getState() == Thread.State.TIMED_WAITING);
    Thread next = run("test-b", () -> interrupted[0] = Thread.currentThread().isInterrupted());

    assertThat(next).isSameAs(first);
    assertThat(interrupted[0]).isFalse();
  }
}
