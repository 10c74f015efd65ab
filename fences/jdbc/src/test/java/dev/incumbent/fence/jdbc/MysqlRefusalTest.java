package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlRefusalTest extends RefusalContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
