package dev.incumbent.jobs;

import dev.incumbent.testing.MysqlServer;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlJtaJobsTest extends JtaJobsContract {
  private static MysqlServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = MysqlServer.realMysql();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Override
  String newDatabase() throws SQLException {
    String name = "jobs_" + UUID.randomUUID().toString().replace("-", "");
    execute(server.url(), "CREATE DATABASE " + name);
    return server.url().replace("/elections?", "/" + name + "?");
  }
}
