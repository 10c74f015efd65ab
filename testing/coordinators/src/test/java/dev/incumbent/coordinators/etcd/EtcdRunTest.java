package dev.incumbent.coordinators.etcd;

import dev.incumbent.testing.EtcdServer;
import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;

final class EtcdRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return EtcdServer.begin();
  }
}
