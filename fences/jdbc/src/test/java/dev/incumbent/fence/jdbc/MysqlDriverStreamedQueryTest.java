package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlDriverStreamedQueryTest extends StreamedQueryContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mysql();
  }
}
