package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import dev.incumbent.testing.PostgresServer;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return PostgresServer.begin();
  }
}
