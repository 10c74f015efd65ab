package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlRowLockTest extends MysqlRowLockContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }

  @Override
  String reconnecting(String url) {
    return url + "&autoReconnect=true&autoReconnectForPools=true";
  }
}
