package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("mariadb")
final class MariadbFencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }

  @Test
  void readsWhereACommandHasForbiddenToWrite() throws Exception {
    readWhereACommandHasForbiddenToWrite();
  }

  @Override
  String shortWait() {
    return "SET innodb_lock_wait_timeout = 1";
  }
}
