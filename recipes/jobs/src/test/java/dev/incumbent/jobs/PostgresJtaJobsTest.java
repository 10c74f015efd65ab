package dev.incumbent.jobs;

import dev.incumbent.testing.PostgresServer;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresJtaJobsTest extends JtaJobsContract {
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Override
  String newDatabase() throws SQLException {
    String name = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
    execute(server.url(), "CREATE SCHEMA " + name);
    return server.url() + "&currentSchema=" + name;
  }
}
