package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbLongDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  int seeds() {
    return 60;
  }
}
