package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.testing.EtcdServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
final class EtcdStoreTest extends LeaseStoreKit {
  private static EtcdServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = EtcdServer.begin();
    // A process' first connection loads more classes than a busy machine does in the kit's second.
    try (EtcdLeaseStore store = EtcdStores.open(EtcdStores.newPlace(server))) {
      assertThat(store.clusterId()).isNotEmpty();
    }
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  protected StoreUnderTest store() {
    return EtcdStores.underTest(server);
  }
}
