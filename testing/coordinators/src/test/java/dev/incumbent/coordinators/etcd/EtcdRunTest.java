package dev.incumbent.coordinators.etcd;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import org.junit.jupiter.api.Tag;

@Tag("etcd")
@Tag("ci")
final class EtcdRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return EtcdServer.begin();
  }
}
