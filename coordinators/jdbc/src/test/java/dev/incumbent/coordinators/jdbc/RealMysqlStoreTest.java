package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mysql")
final class RealMysqlStoreTest extends MysqlContract {
  private static MysqlServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = MysqlServer.realMysql();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  /** The command line has only MariaDB's driver. */
  @Test
  void namesTheTlsSettingThatMariadbsDriverNeeds() throws Exception {
    Stores.execute(
        server.url(), "CREATE USER plain IDENTIFIED BY 'plain'", "GRANT ALL ON *.* TO plain");
    String url = "jdbc:mariadb://plain:plain@127.0.0.1:" + server.port() + "/elections";
    for (String settings : new String[] {"", "?sslMode=disable"}) {
      try (JdbcLeaseStore store = Stores.open(url + settings)) {
        assertThatThrownBy(store::clusterId).hasMessageContaining("set sslMode=REQUIRED");
      }
    }
    try (JdbcLeaseStore store = Stores.open(url + "?sslMode=REQUIRED")) {
      assertThat(store.clusterId()).isNotEmpty();
    }
  }

  @Override
  MysqlServer server() {
    return server;
  }
}
