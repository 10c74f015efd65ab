package dev.incumbent.coordinators.consul;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.kit.store.StoreServer;
import org.junit.jupiter.api.Tag;

@Tag("consul")
@Tag("ci")
final class ConsulRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ConsulServer.begin();
  }
}
