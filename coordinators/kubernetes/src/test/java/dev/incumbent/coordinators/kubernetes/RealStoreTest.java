package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("kubernetes")
final class RealStoreTest extends LeaseStoreKit {
  private static RealCluster cluster;

  @BeforeAll
  static void begin() throws Exception {
    cluster = RealCluster.begin();
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @Override
  protected StoreUnderTest store() throws Exception {
    return cluster.emptyStore();
  }
}
