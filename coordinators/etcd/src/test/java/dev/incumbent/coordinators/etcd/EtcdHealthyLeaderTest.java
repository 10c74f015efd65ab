package dev.incumbent.coordinators.etcd;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.HealthyLeaderContract;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
final class EtcdHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return EtcdServer.begin();
  }
}
