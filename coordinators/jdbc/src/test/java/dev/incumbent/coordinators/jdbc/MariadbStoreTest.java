package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("mariadb")
final class MariadbStoreTest extends MysqlContract {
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

  @ParameterizedTest
  @ValueSource(strings = {"ORACLE", "EMPTY_STRING_IS_NULL", "'ORACLE,EMPTY_STRING_IS_NULL'"})
  void storesAVacantElectionInAnySqlMode(String mode) throws Exception {
    ElectionName name = new ElectionName("orders");
    StoredRecord vacant = new StoredRecord(1, 0, "", Bytes.utf8("body"));
    try (JdbcLeaseStore store =
        Stores.open(emptyDatabase() + "&sessionVariables=sql_mode=" + mode)) {
      assertThat(store.compareAndSet(name, 0, vacant)).isTrue();
      assertThat(store.read(name)).contains(vacant);
      assertThat(store.list("", "", 10)).containsExactly(name);
    }
  }

  @Test
  void blamesPrivilegesOnlyForADenial() throws Exception {
    String failing = emptyDatabase() + "&sessionVariables=enforce_storage_engine=MyISAM";
    try (JdbcLeaseStore store = Stores.open(failing)) {
      assertThatThrownBy(store::clusterId)
          .hasMessageContaining("creating them failed")
          .hasMessageNotContaining("this database user");
    }
  }
}
