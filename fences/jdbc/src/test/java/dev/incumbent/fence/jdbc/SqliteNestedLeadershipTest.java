package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("sqlite")
final class SqliteNestedLeadershipTest extends NestedLeadershipContract {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }
}
