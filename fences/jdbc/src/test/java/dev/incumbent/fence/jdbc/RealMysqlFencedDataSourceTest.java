package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlFencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }

  @Override
  String shortWait() {
    return "SET innodb_lock_wait_timeout = 1";
  }
}
