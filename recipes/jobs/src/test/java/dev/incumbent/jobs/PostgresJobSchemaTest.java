package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A replica whose {@code search_path} has changed starts no second table of jobs. */
@Tag("postgresql")
final class PostgresJobSchemaTest {
  private static final String DDL = JobStore.ddl(SqlDialect.POSTGRESQL);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final PGSimpleDataSource moved = new PGSimpleDataSource();
  private PostgresServer server;

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    execute("CREATE SCHEMA shop; " + DDL);
    moved.setUrl(server.url() + "&currentSchema=shop");
  }

  @AfterEach
  void stop() throws Exception {
    coordinator.close();
    server.stop();
  }

  @Test
  void usesNoSecondTableUnlessItsSchemaIsNamed() throws Exception {
    assertThatThrownBy(() -> schedule(FencedDataSource.of(moved)))
        .hasMessageContainingAll("incumbent_job is in schema \"public\"", "incumbent.schema");

    // As a migration does. It would fail if the refused replica had created the table.
    execute("SET search_path = shop; " + DDL.replace("IF NOT EXISTS ", ""));
    assertThatThrownBy(() -> schedule(FencedDataSource.of(moved)))
        .hasMessageContaining("incumbent.schema");

    assertThatCode(() -> schedule(FencedDataSource.builder(moved).schema("shop").build()))
        .doesNotThrowAnyException();
  }

  private void schedule(FencedDataSource database) {
    try (Jobs jobs = Jobs.builder(coordinator.connect(), database).build()) {
      jobs.schedule(JobsContract.DAILY, _ -> {});
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
