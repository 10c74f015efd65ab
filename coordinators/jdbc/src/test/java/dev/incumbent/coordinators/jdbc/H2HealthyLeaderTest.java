package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import org.junit.jupiter.api.Tag;

@Tag("h2")
final class H2HealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return H2Server.begin();
  }
}
