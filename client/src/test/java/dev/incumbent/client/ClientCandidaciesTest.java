package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ClientCandidaciesTest {
  private static final Optional<EndReason> RESIGNED = Optional.of(EndReason.RESIGNED);
  private static final CampaignConfig CONFIG =
      CampaignConfig.of(new ElectionName("orders"), new CandidateName("a")).build();

  private boolean hasHeap = true;
  private final ClientCandidacies.Common common =
      ClientCandidacies.Common.of(
          new LeadObstacles(Duration.ofMinutes(1), _ -> {}), Clocks.ofSystem());
  private final ClientCandidacies candidacies =
      new ClientCandidacies(
          1,
          new SlowCallbacks(),
          new PendingCalls(this::runCallback, _ -> {}),
          Clocks.ofSystem(),
          _ -> {},
          common);

  private void runCallback(Runnable callback) {
    if (!hasHeap) {
      throw new OutOfMemoryError("planted");
    }
    callback.run();
  }

  @AfterEach
  void stopWarmUp() {
    common.warmUp().close();
  }

  @Test
  void l10_abortCompletesCandidaciesIfMemoryRanOutWhileOneFinished() {
    ClientCandidacy closed = candidacies.add(CONFIG, _ -> {});
    closed.closeAsync();
    ClientCandidacy successor = candidacies.add(CONFIG, _ -> {});
    CompletableFuture<Optional<EndReason>> first = closed.finished().toCompletableFuture();
    CompletableFuture<Optional<EndReason>> second = successor.finished().toCompletableFuture();
    var end = new ClientAction.Finished(closed.resources().id(), RESIGNED, Optional.empty());

    hasHeap = false;
    assertThatThrownBy(() -> candidacies.finished(end)).isInstanceOf(OutOfMemoryError.class);
    hasHeap = true;
    candidacies.abort(Failure.of(FailureCode.UNAVAILABLE, "out of memory"));

    assertThat(first).isCompletedWithValue(RESIGNED);
    assertThat(second).isCompletedExceptionally();
    assertThat(candidacies.isEmpty()).isTrue();
    assertThat(candidacies.has(CONFIG.election(), CONFIG.candidate())).isFalse();
  }
}
