package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresNestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
