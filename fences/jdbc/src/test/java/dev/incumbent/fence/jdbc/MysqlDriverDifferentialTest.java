package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

/** Unlike MariaDB's own, this driver does not follow the server's autocommit mode. */
@Tag("mariadb")
final class MysqlDriverDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
