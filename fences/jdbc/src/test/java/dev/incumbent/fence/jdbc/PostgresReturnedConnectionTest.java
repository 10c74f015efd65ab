package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresReturnedConnectionTest extends ReturnedConnectionContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  String xaClass() {
    return "org.postgresql.xa.PGXADataSource";
  }
}
