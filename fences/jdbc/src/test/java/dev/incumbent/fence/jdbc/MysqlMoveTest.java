package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MysqlMoveTest extends MoveContract {
  @Override
  Database database() {
    return MysqlDatabase.mysql();
  }
}
