package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("sqlite")
final class SqliteMoveTest extends MoveContract {
  @Override
  Database database() {
    return SqliteDatabase.ROLLBACK_JOURNAL;
  }
}
