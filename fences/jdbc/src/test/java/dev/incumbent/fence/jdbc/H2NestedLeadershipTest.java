package dev.incumbent.fence.jdbc;

import org.junit.jupiter.api.Tag;

@Tag("h2")
final class H2NestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}
