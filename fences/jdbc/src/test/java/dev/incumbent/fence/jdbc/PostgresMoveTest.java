package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresMoveTest extends MoveContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
