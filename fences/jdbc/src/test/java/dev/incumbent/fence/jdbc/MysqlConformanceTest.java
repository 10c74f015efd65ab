package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
