package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.run.RunContract;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.PostgresServer;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresRunTest extends RunContract {
  @Override
  protected StoreServer begin() throws Exception {
    return PostgresServer.begin();
  }
}
