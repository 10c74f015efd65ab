package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlStoppedHolderTest extends StoppedHolderContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
