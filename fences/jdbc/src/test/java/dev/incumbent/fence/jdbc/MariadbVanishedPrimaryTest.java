package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbVanishedPrimaryTest extends VanishedPrimaryContract {
  @Override
  StoreServer startServer() throws Exception {
    return MysqlServer.mariadb();
  }

  @Override
  List<String> urls(String url) {
    return mysqlUrls(url);
  }
}
