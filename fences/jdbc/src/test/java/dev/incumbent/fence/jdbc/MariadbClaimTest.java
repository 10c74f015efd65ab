package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbClaimTest extends ClaimContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
