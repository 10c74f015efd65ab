package dev.incumbent.coordinators.locks;

import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/**
 * A wide group's elections are behind PgBouncer, which hides the server's restart from their
 * connections. The counters connect directly, because the pooler has one server connection.
 */
@Tag("postgresql")
final class PooledLockedCountersTest extends LockedCountersContract {
  @Override
  Servers start(Path directory) throws Exception {
    PostgresServer server = startPostgres();
    PgBouncer pooler = PgBouncer.before(server.port());
    closeLater(pooler);
    return new Servers(server.url(pooler.port()), server.url(), server::restart);
  }

  @Override
  boolean isWide() {
    return true;
  }
}
