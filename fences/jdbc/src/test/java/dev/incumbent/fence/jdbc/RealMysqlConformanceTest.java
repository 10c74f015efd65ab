package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
