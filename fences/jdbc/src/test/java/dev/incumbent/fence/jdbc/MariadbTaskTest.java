package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbTaskTest extends MysqlTaskContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
