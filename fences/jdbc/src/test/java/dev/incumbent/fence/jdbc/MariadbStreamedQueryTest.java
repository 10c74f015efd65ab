package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbStreamedQueryTest extends StreamedQueryContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }
}
