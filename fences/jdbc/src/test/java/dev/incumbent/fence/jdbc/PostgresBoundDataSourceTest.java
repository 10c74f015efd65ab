package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresBoundDataSourceTest extends BoundDataSourceContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
