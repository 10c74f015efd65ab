package dev.incumbent.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.EndReason;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work that needs no thread while it goes on. */
@Tag("cluster")
class AsyncLeadingTest extends ScriptedCoordinator {
  private static boolean hasThread() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals("dev.incumbent.client.SerialExecutor"));
  }

  @Test
  void leadsWithoutAThreadUntilItsStageCompletes() throws Exception {
    CompletableFuture<Void> work = new CompletableFuture<>();
    AsyncLeaderTask task = _ -> work;
    Candidacy candidacy = coordinator.campaign(config().build(), task);
    Await.until("it leads", () -> candidacy.findLeadership().isPresent());
    Await.until("no thread is in its turn", () -> !hasThread());
    assertThat(candidacy.findLeadership().orElseThrow().remaining()).isPositive();

    work.complete(null);

    assertThat(Await.answer(candidacy.finished())).contains(EndReason.RESIGNED);
    awaited(Operation.Release.class);
    assertThat(node.requested(Operation.Release.class)).hasSize(1);
    assertThat(candidacy.findLeadership()).isEmpty();
  }

  @Test
  void aStageThatFailsIsReleasedAndFinishesWithItsFailure() {
    AsyncLeaderTask task =
        _ ->
            CompletableFuture.runAsync(() -> {
              throw new IllegalStateException("no disk");
            });
    assertFinishesWith(IllegalStateException.class, task);
  }

  @Test
  void aTaskThatThrowsOnStartFinishesWithThatException() {
    AsyncLeaderTask task =
        _ -> {
          throw new IOException("no disk");
        };
    assertFinishesWith(IOException.class, task);
  }

  private void assertFinishesWith(Class<? extends Exception> type, AsyncLeaderTask task) {
    Candidacy candidacy = coordinator.campaign(config().build(), task);

    assertThatThrownBy(() -> Await.answer(candidacy.finished()))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(type)
        .hasRootCauseMessage("no disk");
    awaited(Operation.Release.class);
  }
}
