package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbFencedDataSourceConformanceTest extends FencedDataSourceConformance {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
