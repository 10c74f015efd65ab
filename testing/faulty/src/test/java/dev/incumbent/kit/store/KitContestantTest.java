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
final class KitContestantTest {
  private final Patience patience = new Patience(Duration.ofSeconds(30));
  private final WitnessedSuccession succession = new WitnessedSuccession();

  /** The check tells it to give up, and so does the witness, who may have read the clock before. */
  @Test
  void anEarlierTimeToGiveUpDoesNotUndoALaterOne() {
    InMemoryLeaseStore store = new InMemoryLeaseStore(new MemoryRecords(), true);
    Coordinator client = StoreCoordinators.connect(store, ClientConfig.of("one"), "memory");
    KitContestant contestant =
        new KitContestant("one", new ElectionName("job"), client, new WitnessFence(), succession);
    try {
      long before = System.nanoTime();
      contestant.stand();
      assertThat(patience.sees(() -> succession.after(before).isPresent())).isTrue();

      long now = System.nanoTime();
      contestant.giveUp(now);
      contestant.giveUp(before);

      assertThat(patience.sees(() -> succession.after(now).isPresent()))
          .as("it leads anew: %s", succession)
          .isTrue();
    } finally {
      contestant.leave();
    }
  }
}
