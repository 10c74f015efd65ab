package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("postgresql")
final class PostgresDifferentialTest extends DifferentialContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
