package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlFencedDataSourceConformanceTest extends FencedDataSourceConformance {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
