package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
@Tag("ci")
final class PostgresConformanceTest extends JdbcFenceConformance {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
