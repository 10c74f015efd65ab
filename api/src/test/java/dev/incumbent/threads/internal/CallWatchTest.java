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
