package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;
import org.junit.jupiter.api.Tag;

@Tag("kubernetes")
final class RealKubernetesRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ApiServer.begin();
  }
}
