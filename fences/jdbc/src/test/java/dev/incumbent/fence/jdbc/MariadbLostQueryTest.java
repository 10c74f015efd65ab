package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbLostQueryTest extends LostQueryContract.OnMysql {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
