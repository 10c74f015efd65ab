package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.kit.store.StoreServer;
import org.junit.jupiter.api.Tag;

@Tag("zookeeper")
@Tag("ci")
final class ZooKeeperRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ZooKeeperServer.begin();
  }
}
