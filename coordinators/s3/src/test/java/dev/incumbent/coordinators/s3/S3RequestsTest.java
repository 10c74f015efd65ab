package dev.incumbent.coordinators.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that ignore their timeout and interrupts, as a blocked TLS write does. */
final class S3RequestsTest {
  private static final int LARGE = 1 << 20;

  private final S3Requests requests = new S3Requests();
  private final CompletableFuture<String> reply = new CompletableFuture<>();

  @AfterEach
  void unblock() {
    reply.complete("late");
  }

  private String send(int bodyBytes) {
    return requests.send("PUT", bodyBytes, () -> Duration.ofMinutes(1), _ -> "sent");
  }

  @Test
  void endsABlockedRequestAtItsTimeout() {
    assertThatThrownBy(
            () -> requests.send("PUT", 1, () -> Duration.ofMillis(20), _ -> reply.join()))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(
            () -> requests.send("GET", 0, () -> Duration.ofMillis(20), _ -> reply.join()))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void startsNoLargeUploadWhileTooManyAreBlocked() throws Exception {
    for (int i = 0; i < S3Requests.MAX_ABANDONED; i++) {
      assertThat(send(LARGE)).isEqualTo("sent");
      abandonAnUpload();
    }
    assertThatThrownBy(() -> send(LARGE))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("still blocked");
    assertThat(send(100)).isEqualTo("sent");
    unblock();
    Await.until("uploads resume", this::uploads);
  }

  private void abandonAnUpload() {
    AtomicBoolean started = new AtomicBoolean();
    assertThatThrownBy(() ->
            requests.send(
                "PUT",
                LARGE,
                () -> started.get() ? Duration.ZERO : Duration.ofMinutes(1),
                _ -> {
                  started.set(true);
                  return reply.join();
                }))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  private boolean uploads() {
    try {
      return send(LARGE).equals("sent");
    } catch (UnavailableException _) {
      return false;
    }
  }
}
