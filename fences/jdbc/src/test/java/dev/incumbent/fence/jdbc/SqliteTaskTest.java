package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("sqlite")
final class SqliteTaskTest extends TaskContract {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }
}
