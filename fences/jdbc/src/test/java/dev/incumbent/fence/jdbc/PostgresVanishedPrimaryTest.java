package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.PostgresServer;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresVanishedPrimaryTest extends VanishedPrimaryContract {
  @Override
  StoreServer startServer() throws Exception {
    return PostgresServer.begin();
  }
}
