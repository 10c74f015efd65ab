package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbBatchTest extends MysqlBatchContract {
  private static MysqlServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = MysqlServer.mariadb();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  MysqlServer server() {
    return server;
  }
}
