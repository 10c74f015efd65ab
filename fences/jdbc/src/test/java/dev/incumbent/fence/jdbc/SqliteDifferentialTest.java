package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("sqlite")
final class SqliteDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }
}
