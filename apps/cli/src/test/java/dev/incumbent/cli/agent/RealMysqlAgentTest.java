package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("mysql")
final class RealMysqlAgentTest extends AgentDatabaseContract {
  @Override
  String fencePrivileges() {
    return "SELECT";
  }

  @Override
  protected StoreServer begin() throws Exception {
    MysqlServer mysql = MysqlServer.realMysql();
    mysql.restartWith("--max-connections=" + MAX_CONNECTIONS);
    return mysql;
  }

  @ParameterizedTest
  @ValueSource(strings = {"BEGIN", "SET autocommit = 0"})
  void a7_noWriteCommitsIfTheDriverPreparesTheStatements(String begin) throws Exception {
    JsonObject reply = agent.await(service(agent, "prepared" + begin.length()), "leading");
    try (Connection connection = DriverManager.getConnection(url)) {
      execute(connection, begin);
      execute(connection, "INSERT INTO effect VALUES ('prepared')");
      assertThatThrownBy(() -> prepare(connection, reply, "fence"))
          .hasMessageContaining("prepared");
      assertThatThrownBy(() -> prepare(connection, reply, "abort"))
          .hasMessageContaining("prepared");
      prepare(connection, reply, "abortPrepared");

      var _ = catchThrowable(() -> execute(connection, "INSERT INTO effect VALUES ('prepared')"));
      assertThat(commitsAfterwards(connection, "prepared")).isFalse();
      assertThat(commitsAfterwards(connection, "next" + begin)).isTrue();
    }
  }
}
