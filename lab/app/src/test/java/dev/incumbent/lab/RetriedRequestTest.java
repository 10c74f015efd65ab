package dev.incumbent.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class RetriedRequestTest {
  private final Queue<CompletableFuture<String>> responses = new ConcurrentLinkedQueue<>();

  @Test
  void retriesTransientFailures() throws InterruptedException {
    responses.add(failed(FailureCode.NOT_LEADER));
    responses.add(failed(FailureCode.NO_QUORUM));
    responses.add(failed(FailureCode.UNAVAILABLE));
    responses.add(CompletableFuture.completedFuture("yes"));

    String response = RetriedRequest.await(responses::remove);

    assertThat(response).isEqualTo("yes");
  }

  @Test
  void doesNotRetryAnUnknownOutcome() {
    responses.add(failed(FailureCode.OUTCOME_UNKNOWN));

    assertThatThrownBy(() -> RetriedRequest.await(responses::remove))
        .isInstanceOf(CompletionException.class);
  }

  private static CompletableFuture<String> failed(FailureCode code) {
    return CompletableFuture.failedFuture(new IncumbentException(Failure.of(code, "no")));
  }
}
