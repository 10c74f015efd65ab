package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DaemonTest {
  @Test
  void longRunningWorkRestartsAfterAnErrorAndEndsWhenItReturns() throws InterruptedException {
    AtomicInteger begun = new AtomicInteger();
    Thread thread =
        Daemon.thread(
            "test-lasting",
            Daemon.lasting(() -> {
              if (begun.incrementAndGet() < 3) {
                throw new OutOfMemoryError("made up");
              }
            }));
    thread.start();
    thread.join();
    assertThat(begun).hasValue(3);
  }

  @Test
  void aPeriodicTaskContinuesAfterAnOutOfMemoryError() {
    AtomicInteger runs = new AtomicInteger();
    var timer = Daemon.timer(it -> Daemon.thread("test", it));
    Runnable task =
        () -> {
          runs.incrementAndGet();
          throw new OutOfMemoryError("injected");
        };

    var _ = timer.scheduleWithFixedDelay(task, 0, 1, TimeUnit.MILLISECONDS);

    Await.until("it runs again", () -> runs.get() > 1);
    timer.shutdownNow();
  }

  @Test
  void keepsOneCancelledTaskSoThatLaterOnesDoNotWakeTheTimer() throws Exception {
    var timer = (ScheduledThreadPoolExecutor) Daemon.readyTimer(it -> Daemon.thread("test", it));
    for (int hours : List.of(3, 4, 2, 1)) {
      timer.schedule(() -> {}, hours, TimeUnit.HOURS).cancel(false);
    }

    assertThat(timer.getQueue()).hasSize(1);
    assertThat(timer.schedule(() -> "ran", 1, TimeUnit.MILLISECONDS).get()).isEqualTo("ran");
    timer.shutdown();
    assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void dropsACancelledTaskThatWouldKeepATemporaryThreadAlive() {
    var timer = (ScheduledThreadPoolExecutor) Daemon.timer(it -> Daemon.thread("test", it));
    timer.schedule(() -> {}, 1, TimeUnit.HOURS).cancel(false);

    assertThat(timer.getQueue()).isEmpty();
    timer.shutdownNow();
  }

  @Test
  void aReadyTimerHasItsThreadBeforeItIsNeeded() {
    AtomicInteger threads = new AtomicInteger();
    var timer =
        Daemon.readyTimer(work -> {
          threads.incrementAndGet();
          return Daemon.thread("test-timer", work);
        });
    assertThat(threads).hasValue(1);
    timer.shutdownNow();
  }
}
