package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresLongDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  int seeds() {
    return 60;
  }
}
