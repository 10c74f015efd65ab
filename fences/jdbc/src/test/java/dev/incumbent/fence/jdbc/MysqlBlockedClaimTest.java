package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlBlockedClaimTest extends MysqlBlockedClaimContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mysql();
  }
}
