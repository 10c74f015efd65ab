package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import org.junit.jupiter.api.Tag;

@Tag("dynamodb")
final class DynamoHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return DynaliteServer.begin();
  }
}
