package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresLostQueryTest extends LostQueryContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  String createFunction(String name, String statement) {
    return "CREATE FUNCTION %s() RETURNS int LANGUAGE sql AS $$ %s RETURNING 1 $$"
        .formatted(name, statement);
  }
}
