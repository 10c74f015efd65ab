package dev.incumbent.coordinators.mongodb;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import org.junit.jupiter.api.Tag;

@Tag("mongodb")
final class MongoHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MongoServer.begin();
  }

  @Override
  protected String poolSettings() {
    return "&maxIdleTimeMS=3750";
  }
}
