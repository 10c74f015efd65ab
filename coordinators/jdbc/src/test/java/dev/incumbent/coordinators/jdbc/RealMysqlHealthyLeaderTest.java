package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.HealthyLeaderContract;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlHealthyLeaderTest extends HealthyLeaderContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.realMysql();
  }
}
