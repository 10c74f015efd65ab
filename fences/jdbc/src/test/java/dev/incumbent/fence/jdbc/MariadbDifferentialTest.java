package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("mariadb")
final class MariadbDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
