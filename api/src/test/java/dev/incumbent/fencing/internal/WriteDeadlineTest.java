package dev.incumbent.fencing.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WriteDeadlineTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final CompletableFuture<String> reply = new CompletableFuture<>();
  private final AtomicInteger reads = new AtomicInteger();

  @Test
  void waitsBeyondTheRemainingLeaseWhileItIsRenewed() throws Exception {
    WriteDeadline deadline =
        new WriteDeadline(
            FOREVER,
            () -> {
              if (reads.incrementAndGet() == 10) {
                reply.complete("applied");
              }
              return Duration.ofMillis(1);
            });

    assertThat(deadline.await(reply)).isEqualTo("applied");
    assertThat(deadline.hasPassed()).isFalse();
  }

  @Test
  void stopsWaitingWhenTheLeaseEndsBeforeItsDeadline() {
    WriteDeadline deadline =
        new WriteDeadline(FOREVER, () -> reads.incrementAndGet() == 1 ? FOREVER : Duration.ZERO);

    assertThatThrownBy(() -> deadline.await(reply))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("lease ended");
    assertThat(deadline.hasPassed()).isTrue();
  }

  @Test
  void timeoutCoversAllRepeats() {
    WriteDeadline deadline = new WriteDeadline(Duration.ofMillis(20), () -> FOREVER);

    assertThatThrownBy(() -> deadline.await(reply)).hasMessageContaining("within 20 ms");
    assertThat(deadline.hasPassed()).isTrue();
    assertThat(deadline.timeoutLeft()).isEqualTo(Duration.ofMillis(1));
  }

  @Test
  void interruptsABlockedCallWhenTheLeaseEndsAndClearsTheInterrupt() {
    try (var watch = WriteDeadline.ofLease(() -> Duration.ZERO).watchByInterrupt()) {
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.park();
      }
      assertThat(watch.hasAborted()).isTrue();
    }

    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void keepsAnotherThreadsInterrupt() {
    var watch = WriteDeadline.ofLease(() -> FOREVER).watchByInterrupt();
    try (watch) {
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void abortsNothingAfterTheWatchIsClosed() throws Exception {
    CompletableFuture<Boolean> polling = new CompletableFuture<>();
    CompletableFuture<Duration> lease = new CompletableFuture<>();
    WriteDeadline.Watch closed =
        WriteDeadline.ofLease(
                () -> {
                  polling.complete(true);
                  return lease.join();
                })
            .watch(() -> {});
    polling.get();
    closed.close();
    lease.complete(Duration.ZERO);

    // The watches share a thread, so this one is polled afterwards.
    var watch = WriteDeadline.after(Duration.ZERO).watch(() -> reply.complete("aborted"));
    try (watch) {
      reply.get();
    }
    assertThat(closed.hasAborted()).isFalse();
  }

  @Test
  void returnsAReplyThatHasArrivedAfterTheLeaseEnded() throws Exception {
    reply.complete("applied");

    assertThat(new WriteDeadline(FOREVER, () -> Duration.ZERO).await(reply)).isEqualTo("applied");
  }
}
