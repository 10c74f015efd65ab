package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlFencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }

  @Override
  String shortWait() {
    return "SET innodb_lock_wait_timeout = 1";
  }
}
