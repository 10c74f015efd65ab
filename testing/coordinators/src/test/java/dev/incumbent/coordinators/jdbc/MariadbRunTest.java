package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
@Tag("ci")
final class MariadbRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.mariadb();
  }
}
