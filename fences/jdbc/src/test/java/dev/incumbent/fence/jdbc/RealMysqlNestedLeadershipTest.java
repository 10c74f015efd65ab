package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlNestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
