package dev.incumbent.fence.jdbc;

final class H2BoundDataSourceTest extends BoundDataSourceContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }
}
