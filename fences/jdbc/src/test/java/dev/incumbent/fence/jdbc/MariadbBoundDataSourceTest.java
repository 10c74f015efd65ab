package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbBoundDataSourceTest extends BoundDataSourceContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
