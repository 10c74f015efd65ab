package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
@Tag("ci")
final class PostgresFencedDataSourceConformanceTest extends FencedDataSourceConformance {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
