package dev.incumbent.jobs;

import dev.incumbent.testing.MysqlServer;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
class RealMysqlQueueTest extends ConcurrentQueueContract {
  private static MysqlServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = MysqlServer.realMysql();
  }

  @AfterAll
  static void stopServer() {
    server.stop();
  }

  @Override
  String newDatabase() throws SQLException {
    String name = "queue_" + UUID.randomUUID().toString().replace("-", "");
    url = server.url();
    execute("CREATE DATABASE " + name);
    return url.replace("/elections?", "/" + name + "?");
  }
}
