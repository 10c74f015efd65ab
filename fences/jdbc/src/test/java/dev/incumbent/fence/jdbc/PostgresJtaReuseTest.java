package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresJtaReuseTest extends JtaReuseContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
