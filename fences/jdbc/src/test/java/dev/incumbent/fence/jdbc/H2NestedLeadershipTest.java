package dev.incumbent.fence.jdbc;

final class H2NestedLeadershipTest extends NestedLeadershipContract.WithSessions {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}
