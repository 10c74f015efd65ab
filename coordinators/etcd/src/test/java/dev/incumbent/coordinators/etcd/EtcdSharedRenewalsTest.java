package dev.incumbent.coordinators.etcd;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.SharedRenewalsContract;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
final class EtcdSharedRenewalsTest extends SharedRenewalsContract {
  @Override
  protected StoreServer begin() throws Exception {
    return EtcdServer.begin();
  }
}
