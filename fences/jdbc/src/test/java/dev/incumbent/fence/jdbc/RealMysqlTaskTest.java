package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlTaskTest extends MysqlTaskContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
