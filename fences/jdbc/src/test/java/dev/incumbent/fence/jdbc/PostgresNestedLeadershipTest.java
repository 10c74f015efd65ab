package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("postgresql")
@Tag("ci")
final class PostgresNestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }
}
