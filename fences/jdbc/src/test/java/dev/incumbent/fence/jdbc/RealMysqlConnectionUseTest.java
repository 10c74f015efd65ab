package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlConnectionUseTest extends MysqlConnectionUseContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }
}
