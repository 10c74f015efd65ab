package dev.incumbent.cli.agent;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlAgentTest extends AgentDatabaseContract {
  @Override
  String fencePrivileges() {
    return "SELECT";
  }

  @Override
  protected StoreServer begin() throws Exception {
    return MysqlServer.realMysql();
  }
}
