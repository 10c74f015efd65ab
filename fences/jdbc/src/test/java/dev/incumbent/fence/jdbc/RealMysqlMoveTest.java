package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("long")
final class RealMysqlMoveTest extends MoveContract {
  @Override
  Database database() {
    return MysqlDatabase.realMysql();
  }
}
