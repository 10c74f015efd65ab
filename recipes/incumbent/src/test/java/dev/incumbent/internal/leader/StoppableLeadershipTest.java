package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.StopSignal;
import dev.incumbent.testing.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoppableLeadershipTest {
  @Test
  void passesOnTheEndOfWorkThatReturnsByItself() throws Exception {
    try (Incumbent incumbent = Incumbent.connect("jdbc:h2:mem:stoppable;DB_CLOSE_DELAY=-1")) {
      CompletableFuture<StopSignal> signal = new CompletableFuture<>();

      incumbent.lead("mail", it -> signal.complete(new StoppableLeadership(it).stopSignal()));

      assertThat(Await.answer(signal.thenCompose(StopSignal::asStage)))
          .isEqualTo(StopSignal.Cause.LOST);
    }
  }
}
