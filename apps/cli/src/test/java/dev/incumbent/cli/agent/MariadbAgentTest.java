package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mariadb")
final class MariadbAgentTest extends AgentDatabaseContract {
  @Override
  String fencePrivileges() {
    return "SELECT, INSERT";
  }

  @Override
  protected StoreServer begin() throws Exception {
    MysqlServer mysql = MysqlServer.mariadb();
    mysql.restartWith("--max-connections=" + MAX_CONNECTIONS);
    return mysql;
  }

  @Test
  void aClaimAfterTheSnapshotDoesNotEndTheTransactionBeforeItsAbort() throws Exception {
    String first = service(agent, "snapshot");
    JsonObject old = agent.await(first, "leading");
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, "SET SESSION innodb_snapshot_isolation = ON");
      execute(connection, "BEGIN");
      query(connection, "SELECT COUNT(*) FROM effect");
      agent.post(first + "/leave", "{'stopped':true}");
      agent.await(service(agent, "snapshot"), "leading");

      assertThatThrownBy(() -> execute(connection, old, "fence")).hasMessageContaining("is stale");
      execute(connection, old, "abort");
      assertThat(commitsAfterwards(connection, "snapshot")).isFalse();
      assertThat(query(connection, "SELECT @@innodb_snapshot_isolation + 0")).isEqualTo("1");
    }
  }

  @Test
  void theStatementsCanBePrepared() throws Exception {
    JsonObject reply = agent.await(service(agent, "prepared"), "leading");
    try (Connection connection = transaction()) {
      prepare(connection, reply, "fence");
      assertThat(commitsAfterwards(connection, "prepared")).isTrue();
      prepare(connection, reply, "abort");
      assertThat(commitsAfterwards(connection, "prepared abort")).isFalse();
    }
  }
}
