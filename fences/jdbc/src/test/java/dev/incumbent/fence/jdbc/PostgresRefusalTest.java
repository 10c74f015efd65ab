package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresRefusalTest extends RefusalContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
