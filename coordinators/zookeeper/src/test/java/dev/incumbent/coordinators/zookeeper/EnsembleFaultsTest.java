package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** Elections in an ensemble of three, whose own leader fails. */
@Tag("zookeeper")
@SideBySide
@Tag("long")
@Isolated
final class EnsembleFaultsTest extends StoreFaultsKit {
  private static ZooKeeperEnsemble ensemble;

  @BeforeAll
  static void startServers() throws Exception {
    ensemble = ZooKeeperEnsemble.begin();
  }

  @AfterAll
  static void stopServers() throws Exception {
    ensemble.close();
  }

  @Override
  protected StoreUnderFaults store() {
    return StoreUnderFaults.of(ensemble, Duration.ofSeconds(3)).failingOverBy(ensemble::failOver);
  }
}
