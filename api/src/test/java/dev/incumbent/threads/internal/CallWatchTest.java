package dev.incumbent.threads.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallWatchTest {
  @Test
  void interruptsAnOverdueCallAndClearsTheInterrupt() {
    try (CallWatch watch = CallWatch.interrupting(() -> true)) {
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.park();
      }
      assertThat(watch.hasAborted()).isTrue();
    }

    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void keepsAnotherThreadsInterrupt() {
    CallWatch watch = CallWatch.interrupting(() -> false);
    Thread.currentThread().interrupt();

    watch.close();

    assertThat(Thread.interrupted()).isTrue();
  }

  /** A job's attempt is interrupted when its lease ends, which also makes its call overdue. */
  @Test
  void keepsAnInterruptThatWasPendingWhenTheCallBecameOverdue() {
    Thread.currentThread().interrupt();
    CompletableFuture<Boolean> polled = new CompletableFuture<>();
    CallWatch watch = CallWatch.interrupting(() -> true);
    CallWatch later = CallWatch.aborting(() -> true, () -> polled.complete(true));
    try (watch;
        later) {
      // Leaves the interrupt pending, as a lookup of a host name does.
      while (!polled.isDone()) {
        Thread.yield();
      }
    }

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void abortsNothingAfterItIsClosed() throws Exception {
    CompletableFuture<Boolean> polling = new CompletableFuture<>();
    CompletableFuture<Boolean> isOverdue = new CompletableFuture<>();
    CallWatch closed =
        CallWatch.aborting(
            () -> {
              polling.complete(true);
              return isOverdue.join();
            },
            () -> {});
    polling.get();
    closed.close();
    isOverdue.complete(true);

    // The watches share a thread, so this one is polled afterwards.
    CompletableFuture<Boolean> aborted = new CompletableFuture<>();
    CallWatch later = CallWatch.aborting(() -> true, () -> aborted.complete(true));
    try (later) {
      aborted.get();
    }
    assertThat(closed.hasAborted()).isFalse();
  }
}
