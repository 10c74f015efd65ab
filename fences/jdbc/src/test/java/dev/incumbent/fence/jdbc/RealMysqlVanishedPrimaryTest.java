package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlVanishedPrimaryTest extends VanishedPrimaryContract {
  @Override
  StoreServer startServer() throws Exception {
    return MysqlServer.realMysql();
  }

  @Override
  List<String> urls(String url) {
    return mysqlUrls(url);
  }
}
