package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
