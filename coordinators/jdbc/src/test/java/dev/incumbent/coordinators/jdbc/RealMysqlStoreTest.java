package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.testing.Await;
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

  @Test
  void rejectsAGroupThatBecomesMultiPrimary() throws Exception {
    ElectionName orders = new ElectionName("orders");
    String mode = "SET GLOBAL group_replication_single_primary_mode = ";
    MysqlServer member = MysqlServer.realMysql();
    String twoHosts = member.url().replace("//", "//127.0.0.1:1,");
    try (JdbcLeaseStore store = Stores.open(twoHosts)) {
      Stores.execute(
          member.url(), "INSTALL PLUGIN group_replication SONAME 'group_replication.so'");
      assertThat(store.read(orders)).isEmpty();
      Stores.execute(member.url(), mode + "OFF");
      Await.until("it notices", () -> catchThrowable(() -> store.read(orders)) != null);
      assertThatThrownBy(() -> store.read(orders))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("multi-primary")
          .hasMessageNotContaining("password");
      assertThatThrownBy(store::inspect)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("multi-primary");
      Stores.execute(member.url(), mode + "ON");
      assertThat(store.read(orders)).isEmpty();
    } finally {
      member.stop();
    }
  }

  @Override
  MysqlServer server() {
    return server;
  }
}
