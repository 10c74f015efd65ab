package dev.incumbent.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The log advises {@code detect-crashes} only where it has an effect. */
@Isolated
final class CrashAdviceTest {
  private final Logger logger = Logger.getLogger("dev.incumbent.client.store");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureLog() {
    logger.setFilter(it -> lines.add(it.getMessage()));
  }

  @AfterEach
  void restoreLog() {
    logger.setFilter(null);
  }

  @Test
  void theTestCoordinatorGivesNoAdvice() throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start()) {
      leadOnce(coordinator.connect());
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void anotherStoreWithoutLocksGivesIt() throws Exception {
    var store = new InMemoryLeaseStore(new MemoryRecords(), true);
    ClientConfig config = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    try (Incumbent replica =
        Incumbent.connect(it -> StoreCoordinators.connect(store, it, "etcd"), config)) {
      leadOnce(replica);
    }
    assertThat(lines).singleElement().asString().contains("incumbent.detect-crashes=true");
  }

  private static void leadOnce(Incumbent replica) throws Exception {
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "ledger";
          }

          @Override
          public void claim(Claim claim) {}
        };
    LeadOptions options =
        LeadOptions.defaults()
            .fencedBy(fence)
            .campaign(it -> it.revocation(Revocation.ON_SUSPICION))
            .fastFailover();
    replica
        .lead("report", options, _ -> {})
        .finished()
        .toCompletableFuture()
        .get(1, TimeUnit.MINUTES);
  }
}
