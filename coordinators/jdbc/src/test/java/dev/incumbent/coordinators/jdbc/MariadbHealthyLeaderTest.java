package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.mariadb();
  }
}
