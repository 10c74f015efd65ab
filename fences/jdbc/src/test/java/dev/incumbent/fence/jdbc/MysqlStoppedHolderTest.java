package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlStoppedHolderTest extends StoppedHolderContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
