package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("mariadb")
final class MariadbMoveTest extends MoveContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }
}
