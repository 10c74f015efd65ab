package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import org.junit.jupiter.api.Tag;

/** With SQLite's own default, a rollback journal. */
@Tag("sqlite")
@Tag("ci")
final class SqliteConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return SqliteDatabase.ROLLBACK_JOURNAL;
  }

  @Override
  PassedWrites fateOfPassedWrites() {
    return PassedWrites.AWAITED;
  }
}
