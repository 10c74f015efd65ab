package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import org.junit.jupiter.api.Tag;

/** With a write-ahead log, and writes that need not be on disk. */
@Tag("sqlite")
final class SqliteWalConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }

  @Override
  PassedWrites fateOfPassedWrites() {
    return PassedWrites.AWAITED;
  }
}
