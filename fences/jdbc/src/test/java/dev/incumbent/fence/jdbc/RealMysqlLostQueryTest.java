package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlLostQueryTest extends LostQueryContract.OnMysql {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
