package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbReturnedConnectionTest extends ReturnedConnectionContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  String xaClass() {
    return "org.mariadb.jdbc.MariaDbDataSource";
  }
}
