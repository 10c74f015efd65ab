package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class RealMysqlRefusalTest extends RefusalContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
