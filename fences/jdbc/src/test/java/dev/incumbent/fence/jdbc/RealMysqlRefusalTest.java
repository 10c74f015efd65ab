package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlRefusalTest extends RefusalContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
