package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlTransactionTest extends MysqlTransactionContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
