package dev.incumbent.spring.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.StopSignal;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoppableLeadershipTest {
  @Test
  void passesOnTheEndOfWorkThatReturnsByItself() throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start()) {
      CompletableFuture<StopSignal> signal = new CompletableFuture<>();

      coordinator
          .connect()
          .lead("mail", it -> signal.complete(new StoppableLeadership(it).stopSignal()));

      assertThat(Await.answer(signal.thenCompose(StopSignal::asStage)))
          .isEqualTo(StopSignal.Cause.LOST);
    }
  }
}
