package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("mysql")
@Isolated("a leader has to withdraw its lock within the grace period")
final class RealMysqlFastFailoverTest extends MysqlFastFailoverContract {
  private static MysqlServer server;

  @BeforeAll
  static void start() throws Exception {
    server = MysqlServer.realMysql();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  MysqlServer server() {
    return server;
  }
}
