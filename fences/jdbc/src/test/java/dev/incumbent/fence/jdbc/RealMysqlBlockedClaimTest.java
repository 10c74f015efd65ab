package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlBlockedClaimTest extends MysqlBlockedClaimContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.realMysql();
  }
}
