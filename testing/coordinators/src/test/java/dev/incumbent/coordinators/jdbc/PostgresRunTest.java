package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.PostgresServer;
import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;

final class PostgresRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return PostgresServer.begin();
  }
}
