package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlInterleavingTest extends MysqlInterleavingContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
