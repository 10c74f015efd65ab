package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresJtaTest extends JtaContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  String xaClass() {
    return "org.postgresql.xa.PGXADataSource";
  }
}
