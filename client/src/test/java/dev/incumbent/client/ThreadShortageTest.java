package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Work that is submitted while no thread can be started runs later, without another submission. */
@Tag("client")
@Timeout(60)
final class ThreadShortageTest implements SerialLoop.Handler<String> {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final SerialLoop<String> loop = new SerialLoop<>(this, Clocks.ofSystem());
  private final CountDownLatch running = new CountDownLatch(1);
  private final CountDownLatch failures = new CountDownLatch(4);
  private volatile boolean isShort = true;
  private volatile boolean isOver;

  @BeforeEach
  void startAnIdleLoop() throws InterruptedException {
    loop.start("test-loop", "first");
    running.await();
  }

  @AfterEach
  void endTheLoop() {
    isOver = true;
    loop.tell("last");
  }

  @Override
  public void take(String event) {
    running.countDown();
  }

  @Override
  public void wake() {}

  @Override
  public OptionalLong wakeAtNanos() {
    return OptionalLong.empty();
  }

  @Override
  public boolean isOver() {
    return isOver;
  }

  private Thread thread(Runnable work) {
    if (isShort) {
      failures.countDown();
      throw new OutOfMemoryError("unable to create native thread");
    }
    return Daemon.thread("test-scarce", work);
  }

  private void endTheShortageAfterRetries() throws InterruptedException {
    failures.await();
    isShort = false;
  }

  @Test
  void poolStartsAThreadForEachWaitingTask() throws Exception {
    ExecutorService pool = Daemon.pool(2, this::thread);
    CountDownLatch both = new CountDownLatch(2);
    Runnable meet =
        () -> {
          both.countDown();
          Uninterruptibles.quietly(both);
        };
    Future<?> first = pool.submit(meet);
    Future<?> second = pool.submit(meet);

    endTheShortageAfterRetries();

    assertThat(first).succeedsWithin(PATIENCE);
    assertThat(second).succeedsWithin(PATIENCE);
    pool.shutdownNow();
  }

  @Test
  void timerReturnsTheFuturesOfItsTasksAndRunsThemLate() throws Exception {
    ScheduledExecutorService timer = Daemon.timer(this::thread);
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    timer.schedule(() -> cancelled.complete(null), 0, TimeUnit.SECONDS).cancel(false);
    Future<String> answer = timer.schedule(() -> "late", 1, TimeUnit.MILLISECONDS);

    endTheShortageAfterRetries();

    assertThat(answer).succeedsWithin(PATIENCE).isEqualTo("late");
    assertThat(cancelled).isNotDone();
    timer.shutdownNow();
  }

  @Test
  void singleThreadStartsAfterTheShortage() throws Exception {
    CompletableFuture<Void> ran = new CompletableFuture<>();
    ThreadStarts.soon(() -> thread(() -> ran.complete(null)).start());

    endTheShortageAfterRetries();

    assertThat(ran).succeedsWithin(PATIENCE);
  }
}
