package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Named.named;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The kit does not fail a polled store for skipping a successor that misses its turn (L-4). */
@Tag("kits")
final class LateSuccessorTest {
  /** Each call of the second client takes longer than its turn of 100 ms. */
  private static final class SlowSecondClient extends CoordinatorKit {
    private final MemoryRecords records = new MemoryRecords();

    @Override
    protected CoordinatorUnderTest backend() {
      return CoordinatorUnderTest.of(Duration.ofSeconds(2), this::connectTo);
    }

    private Coordinator connectTo(ClientConfig config) {
      InMemoryLeaseStore store = new InMemoryLeaseStore(records, false);
      if (config.label().equals("two")) {
        store.slow(Duration.ofMillis(120));
      }
      return StoreCoordinators.connect(store, config, "memory", false);
    }
  }

  static List<Named<ThrowingConsumer<CoordinatorKit>>> checks() {
    return List.of(
        named("a revocation", kit -> kit.queue_formsOfANameAreOneElection()),
        named("a hand-over", kit -> kit.l4_operatorsHandOverIsTheHolders()),
        named("a scheduled one", kit -> kit.l4_scheduledHandOverComesWhenItIsDue()),
        named("one that is not due", kit -> kit.l4_scheduledHandOverEndsWithItsLeadership()));
  }

  @ParameterizedTest
  @MethodSource("checks")
  void l4_toleratesALateSuccessor(ThrowingConsumer<CoordinatorKit> check) throws Exception {
    CoordinatorKit kit = new SlowSecondClient();
    kit.openBackend();
    try {
      assertThatCode(() -> check.accept(kit)).doesNotThrowAnyException();
    } finally {
      kit.closeBackend();
    }
  }
}
