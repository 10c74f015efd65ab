package dev.incumbent.coordinators.consul;

import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;
import org.junit.jupiter.api.Tag;

@Tag("consul")
@Tag("ci")
final class ConsulRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ConsulServer.begin();
  }
}
