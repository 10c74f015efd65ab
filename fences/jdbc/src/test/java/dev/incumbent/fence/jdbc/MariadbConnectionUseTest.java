package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbConnectionUseTest extends MysqlConnectionUseContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }
}
