package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mysql")
final class RealMysqlMoveTest extends MoveContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
