package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("sqlite")
final class SqliteDifferentialTest extends DifferentialContract {
  /** Not shared: another class's writer would make one side of a comparison fail as busy. */
  private static final SqliteDatabase DATABASE = SqliteDatabase.withWriteAheadLog();

  @Override
  Database database() {
    return DATABASE;
  }

  @Override
  int seeds() {
    return 60;
  }
}
