package dev.incumbent.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.ProtectedTable;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.QueueStore;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code schema}, {@code doctor} and {@code fence protect} for a queue on PostgreSQL. */
@Tag("postgresql")
final class PostgresQueueToolsTest {
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  private static String createDatabase(String name) throws SQLException {
    execute(server.url(), "CREATE DATABASE " + name);
    return "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres".formatted(server.port(), name);
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Test
  void doctorNamesAMissingIndexAndPrivilege() throws Exception {
    String url = createDatabase("doctor");
    String ddl = CommandLineRun.of("schema", "jdbc:postgresql:", "--queue").out();
    assertThat(ddl).isEqualTo(String.join(";\n", QueueStore.ddl(SqlDialect.POSTGRESQL)) + ";\n");
    execute(url, ddl);
    assertThat(CommandLineRun.at(url, "doctor").out()).containsPattern("ok +queue");

    execute(url, "DROP INDEX incumbent_queue_slot; CREATE USER app");
    execute(url, "GRANT SELECT, INSERT, UPDATE ON incumbent_queue TO app");

    assertThat(CommandLineRun.at(url, "doctor", "--url", url.replace("=postgres", "=app")).out())
        .containsPattern("WARN +queue .*incumbent_queue_slot is missing; DELETE fails")
        .doesNotContain("incumbent_queue_due", "UPDATE fails");
  }

  @Test
  void s14_aProtectedTableAdmitsOnlyThatApplicationsHandlers() throws Exception {
    String url = createDatabase("protect");
    execute(url, "CREATE TABLE payment (id int)");
    DriverDataSource database = new DriverDataSource(url, "postgres", "");
    try (Incumbent incumbent = Incumbent.connect(database);
        Jobs shop = application(incumbent, database, "shop");
        Jobs other = application(incumbent, database, "other")) {
      CommandLineRun protect =
          CommandLineRun.at(url, "fence", "protect", "payment", "--queue", "shop", "--url", url);
      assertThat(protect.out()).as(protect.err()).contains("'shop/queue/member/N'");

      String admitted = shop.queue().enqueue("shop");
      String rejected = other.queue().enqueue("other");

      Await.until(() -> shop.queue().find("shop", admitted).isEmpty());
      Await.until(() -> other.store().queue().get("other").failed() == 1);
      assertThat(other.queue().find("other", rejected).orElseThrow().detail())
          .contains("only for the leader of 'shop/queue/member/N'");
    }
    assertThatThrownBy(() -> execute(url, "DELETE FROM payment")).hasMessageContaining("no grant");
    try (Connection connection = database.getConnection()) {
      assertThat(ProtectedTable.list(connection, Optional.empty(), "shop/queue/member/2"))
          .hasSize(1);
    }
    assertThat(
            CommandLineRun.at(
                    url, "fence", "protect", "incumbent_queue", "--queue=shop", "--url", url)
                .err())
        .contains("own tables");
  }

  private static Jobs application(Incumbent incumbent, DriverDataSource database, String name) {
    Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).application(name).build();
    jobs.handleTransactional(
        JobDefinition.onRequest(name).maxAttempts(1),
        (_, connection) -> {
          try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO payment VALUES (1)");
          }
        });
    return jobs;
  }
}
