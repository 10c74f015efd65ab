package dev.incumbent.coordinators.locks;

import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;

/** The elections, the fence and the counters all fail over to a synchronous standby. */
@Tag("postgresql")
class PostgresLockedCountersTest extends LockedCountersContract {
  @Override
  Servers start(Path directory) throws Exception {
    PostgresServer primary =
        startPostgres("synchronous_standby_names=second", "synchronous_commit=on");
    PostgresServer standby = primary.standby("second");
    closeLater(standby::destroy);
    String url =
        "jdbc:postgresql://127.0.0.1:%d,127.0.0.1:%d/postgres?user=postgres&targetServerType=primary&hostRecheckSeconds=0"
            .formatted(primary.port(), standby.port());
    return new Servers(url, url, () -> failOver(primary, standby));
  }

  private static void failOver(PostgresServer primary, PostgresServer standby) throws Exception {
    primary.destroy();
    try (Connection connection = DriverManager.getConnection(standby.url());
        Statement statement = connection.createStatement()) {
      statement.execute("SELECT pg_promote()");
    }
  }
}
