package dev.incumbent.cli.agent;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbAgentTest extends AgentDatabaseContract {
  @Override
  String fencePrivileges() {
    return "SELECT, INSERT";
  }

  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.mariadb();
  }
}
