package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.threads.internal.Daemon;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DaemonTest {
  @Test
  void lastingWorkBeginsAgainAfterAnErrorAndEndsWhenItReturns() throws InterruptedException {
    AtomicInteger begun = new AtomicInteger();
    Thread thread =
        Daemon.thread(
            "test-lasting",
            Daemon.lasting(
                () -> {
                  if (begun.incrementAndGet() < 3) {
                    throw new OutOfMemoryError("made up");
                  }
                }));
    thread.start();
    thread.join();
    assertThat(begun).hasValue(3);
  }

  @Test
  void aReadyTimerHasItsThreadBeforeItIsNeeded() {
    AtomicInteger threads = new AtomicInteger();
    var timer =
        Daemon.readyTimer(
            work -> {
              threads.incrementAndGet();
              return Daemon.thread("test-timer", work);
            });
    assertThat(threads).hasValue(1);
    timer.shutdownNow();
  }
}
