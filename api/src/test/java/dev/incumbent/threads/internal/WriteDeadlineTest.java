package dev.incumbent.threads.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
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
  void returnsAReplyThatHasArrivedAfterTheLeaseEnded() throws Exception {
    reply.complete("applied");

    assertThat(new WriteDeadline(FOREVER, () -> Duration.ZERO).await(reply)).isEqualTo("applied");
  }
}
