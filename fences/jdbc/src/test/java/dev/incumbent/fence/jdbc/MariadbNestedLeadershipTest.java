package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbNestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
