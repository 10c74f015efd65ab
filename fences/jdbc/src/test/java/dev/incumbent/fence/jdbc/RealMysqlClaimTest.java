package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlClaimTest extends ClaimContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
