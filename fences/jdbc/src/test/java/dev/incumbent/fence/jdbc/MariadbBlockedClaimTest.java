package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbBlockedClaimTest extends MysqlBlockedClaimContract {
  @Override
  MysqlDatabase database() {
    return MysqlDatabase.mariadb();
  }
}
