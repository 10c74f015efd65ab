package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("kits")
final class KitCandidateTest {
  private final Patience patience = new Patience(Duration.ofSeconds(30));
  private final LeadershipTimeline timeline = new LeadershipTimeline();

  /**
   * Both the check and the observer request a resignation, and the observer may have read the clock
   * first.
   */
  @Test
  void anEarlierResignationCutoffDoesNotUndoALaterOne() {
    InMemoryLeaseStore store = new InMemoryLeaseStore(new MemoryRecords(), true);
    Coordinator client = StoreCoordinators.connect(store, ClientConfig.of("one"), "memory");
    KitCandidate candidate =
        new KitCandidate("one", new ElectionName("job"), client, new VerifyingFence(), timeline);
    try {
      long before = System.nanoTime();
      candidate.campaign();
      assertThat(patience.sees(() -> timeline.after(before).isPresent())).isTrue();

      long now = System.nanoTime();
      candidate.resignIfStartedBy(now);
      candidate.resignIfStartedBy(before);

      assertThat(patience.sees(() -> timeline.after(now).isPresent()))
          .as("the candidate leads again: %s", timeline)
          .isTrue();
    } finally {
      candidate.leave();
    }
  }
}
