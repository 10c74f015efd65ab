package dev.incumbent.jobs;

import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
class MariadbJobsTest extends MysqlJobsContract {
  private static MysqlServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = MysqlServer.mariadb();
  }

  @AfterAll
  static void stopServer() {
    server.stop();
  }

  @Override
  MysqlServer server() {
    return server;
  }
}
