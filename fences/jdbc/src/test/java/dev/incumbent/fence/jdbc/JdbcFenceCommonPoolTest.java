package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.BlockedCommonPool;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-9 for the claim, with each driver. */
final class JdbcFenceCommonPoolTest {
  @Tag("postgresql")
  @Test
  void l9_claimsOnPostgres() throws Exception {
    assertClaims(PostgresServer.begin());
  }

  @Tag("mariadb")
  @Test
  void l9_claimsOnMariadb() throws Exception {
    assertClaims(MysqlServer.mariadb());
  }

  @Tag("mysql")
  @Test
  void l9_claimsOnMysql() throws Exception {
    assertClaims(MysqlServer.realMysql());
  }

  @Tag("h2")
  @Test
  void l9_claimsOnH2() throws Exception {
    BlockedCommonPool.assertClaims("jdbc:h2:mem:fence;DB_CLOSE_DELAY=-1", "orders");
  }

  @Tag("sqlite")
  @Test
  void l9_claimsOnSqlite(@TempDir Path directory) throws Exception {
    BlockedCommonPool.assertClaims("jdbc:sqlite:" + directory.resolve("fence.db"), "orders");
  }

  private static void assertClaims(StoreServer server) throws Exception {
    try {
      BlockedCommonPool.assertClaims(server.url(), "orders");
    } finally {
      server.stop();
    }
  }
}
