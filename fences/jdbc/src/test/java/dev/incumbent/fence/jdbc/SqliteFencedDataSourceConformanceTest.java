package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import org.junit.jupiter.api.Tag;

@Tag("sqlite")
final class SqliteFencedDataSourceConformanceTest extends FencedDataSourceConformance {
  /** Not shared, because its writers lock the whole file. */
  private static final Database DATABASE = SqliteDatabase.withWriteAheadLog();

  @Override
  Database database() {
    return DATABASE;
  }

  @Override
  PassedWrites fateOfPassedWrites() {
    return PassedWrites.AWAITED;
  }
}
