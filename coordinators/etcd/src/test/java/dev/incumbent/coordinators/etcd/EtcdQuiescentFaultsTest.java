package dev.incumbent.coordinators.etcd;

import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.StoreFaultsKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** The faults of {@link EtcdFaultsTest}, with shared renewals. */
@Tag("etcd")
@SideBySide
@Tag("long")
@Isolated
final class EtcdQuiescentFaultsTest extends StoreFaultsKit {
  private static EtcdCluster cluster;

  @BeforeAll
  static void launch() throws Exception {
    cluster = EtcdCluster.begin();
  }

  @AfterAll
  static void shutDown() throws Exception {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @Override
  protected StoreUnderFaults store() {
    return StoreUnderFaults.of(cluster, Duration.ofSeconds(3))
        .sharesRenewals()
        .failingOverBy(cluster::failOver)
        .deletedBy(cluster::delete)
        .restoredBy(_ -> cluster.save());
  }
}
