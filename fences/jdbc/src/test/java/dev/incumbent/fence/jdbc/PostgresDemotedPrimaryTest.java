package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;

@Tag("postgresql")
final class PostgresDemotedPrimaryTest extends DemotedPrimaryContract {
  @Override
  StoreServer startServer() throws Exception {
    return PostgresServer.begin();
  }

  @Override
  void setReadOnly(Connection admin, boolean value) throws SQLException {
    UnnamedStatements.execute(admin, "ALTER SYSTEM SET default_transaction_read_only = " + value);
    UnnamedStatements.execute(admin, "SELECT pg_reload_conf()");
  }
}
