package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.MysqlServer;
import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;

final class MariadbRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.mariadb();
  }
}
