package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
@Tag("ci")
final class H2ConnectionUseTest extends ConnectionUseContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  /** At REPEATABLE READ, H2 takes a separate snapshot of each table. */
  @Override
  int snapshotIsolation() {
    return Connection.TRANSACTION_SERIALIZABLE;
  }

  @Test
  void reportsThatOnlyAnAdministratorCanEndSessions() throws Exception {
    database().run("CREATE USER IF NOT EXISTS plain PASSWORD 'plain'");
    assertThat(FencedDataSource.of(database().dataSource("plain", "plain")).findEvictionProblem())
        .hasValueSatisfying(it -> assertThat(it).contains("blocks its successor", "ADMIN TRUE"));
  }
}
