package dev.incumbent.coordinators.etcd;

import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
@Tag("ci")
final class EtcdRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return EtcdServer.begin();
  }
}
