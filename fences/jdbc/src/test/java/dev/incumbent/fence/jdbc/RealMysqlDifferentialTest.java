package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }

  @Override
  int seeds() {
    return 60;
  }
}
