package dev.incumbent.fence.jdbc;

final class H2TaskTest extends TaskContract.WithSessions {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}
