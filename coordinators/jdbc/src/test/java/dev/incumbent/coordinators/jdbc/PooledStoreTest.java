package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.sql.SQLException;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The store kit behind PgBouncer in transaction mode. */
@Tag("postgresql")
final class PooledStoreTest extends StoreContract {
  private static PostgresServer server;
  private static PgBouncer pooler;

  @BeforeAll
  static void begin() throws Exception {
    server = PostgresServer.begin();
    pooler = PgBouncer.before(server.port());
  }

  @AfterAll
  static void end() throws Exception {
    if (pooler != null) {
      pooler.close();
    }
    if (server != null) {
      server.stop();
    }
  }

  /** The setting is for the test's own connections. */
  @Override
  String emptyDatabase() throws SQLException {
    String name = "e" + UUID.randomUUID().toString().replace('-', '_');
    Stores.execute(server.url(), "CREATE DATABASE " + name);
    return server.url(pooler.port()).replace("/postgres?", "/" + name + "?prepareThreshold=0&");
  }

  @Override
  JdbcLeaseStore open(String url, StoreTimeouts timeouts) {
    return Stores.polled(url, timeouts);
  }
}
