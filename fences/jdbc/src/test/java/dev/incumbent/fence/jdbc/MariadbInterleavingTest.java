package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbInterleavingTest extends MysqlInterleavingContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
