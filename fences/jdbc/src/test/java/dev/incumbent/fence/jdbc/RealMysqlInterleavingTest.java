package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlInterleavingTest extends MysqlInterleavingContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
