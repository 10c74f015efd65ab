package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.election.EndReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ClientCandidacyTest {
  private static final Optional<EndReason> RESIGNED = Optional.of(EndReason.RESIGNED);

  private final List<Runnable> callbacks = new ArrayList<>();
  private final ClientCandidacy candidacy =
      new ClientCandidacy(
          "place", null, Optional.empty(), new PendingCalls(callbacks::add, _ -> {}));

  @Test
  void s5_isFinishedBeforeTheCallbackThreadHasRun() {
    candidacy.finish(new ClientAction.Finished(1, RESIGNED, Optional.empty()));

    assertThat(candidacy.finished().toCompletableFuture()).isCompletedWithValue(RESIGNED);
  }

  @Test
  void anEarlierStageCompletesOnlyOnTheCallbackThread() {
    CompletableFuture<Optional<EndReason>> earlier = candidacy.finished().toCompletableFuture();

    candidacy.finish(new ClientAction.Finished(1, RESIGNED, Optional.empty()));
    assertThat(earlier).isNotDone();
    callbacks.forEach(Runnable::run);

    assertThat(earlier).isCompletedWithValue(RESIGNED);
  }

  @Test
  void l10_finishCanBeRepeatedIfItsCallbackCouldNotBeQueued() {
    var hasHeap = new AtomicBoolean();
    Executor executor =
        callback -> {
          if (!hasHeap.getAndSet(true)) {
            throw new OutOfMemoryError("planted");
          }
          callbacks.add(callback);
        };
    var starved =
        new ClientCandidacy("place", null, Optional.empty(), new PendingCalls(executor, _ -> {}));
    CompletableFuture<Optional<EndReason>> earlier = starved.finished().toCompletableFuture();
    var end = new ClientAction.Finished(1, RESIGNED, Optional.empty());

    assertThatThrownBy(() -> starved.finish(end)).isInstanceOf(OutOfMemoryError.class);
    starved.finish(end);
    assertThat(earlier).isNotDone();
    callbacks.forEach(Runnable::run);

    assertThat(earlier).isCompletedWithValue(RESIGNED);
  }
}
