package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlReturnedConnectionTest extends ReturnedConnectionContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }

  @Override
  String xaClass() {
    return "com.mysql.cj.jdbc.MysqlXADataSource";
  }
}
