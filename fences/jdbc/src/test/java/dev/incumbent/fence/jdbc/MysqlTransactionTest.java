package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlTransactionTest extends MysqlTransactionContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
