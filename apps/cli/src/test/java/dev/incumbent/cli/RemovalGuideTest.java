package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.Locks;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the SQL of "Removing Incumbent" in the migration guide, and compares the catalog. */
@Tag("postgresql")
@Timeout(240)
final class RemovalGuideTest {
  private static final String CATALOG =
      """
      SELECT 'relation ' || oid::regclass FROM pg_class
      UNION ALL SELECT 'function ' || oid::regprocedure FROM pg_proc
      UNION ALL SELECT 'trigger ' || tgname || ' on ' || tgrelid::regclass FROM pg_trigger
      UNION ALL SELECT 'type ' || oid::regtype FROM pg_type
      UNION ALL SELECT 'schema ' || nspname FROM pg_namespace
      UNION ALL SELECT 'role ' || rolname FROM pg_roles
      UNION ALL SELECT 'setting ' || setconfig::text FROM pg_db_role_setting
      ORDER BY 1
      """;

  private static final List<String> TABLES = List.of("invoice", "sales.orders", "sales.orders_all");

  private static PostgresServer server;
  private static String url;
  private static DataSource plain;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
    url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(server.port());
    plain = new DriverDataSource(url, "", "");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Test
  void theStepsLeaveOnlyTheApplicationsTablesAndAllowUnfencedWrites() throws Exception {
    List<String> steps = steps();
    assertThat(steps).hasSize(2);
    query(
        plain,
        """
        CREATE TABLE invoice (who text);
        CREATE SCHEMA sales;
        CREATE TABLE sales.orders (who text) PARTITION BY LIST (who);
        CREATE TABLE sales.orders_all PARTITION OF sales.orders DEFAULT;
        """);
    List<String> before = query(plain, CATALOG);

    FencedDataSource database = FencedDataSource.of(plain);
    database.create();
    protect("invoice", "--job=invoices");
    protect("sales.orders", "--locks=orders");
    try (Incumbent incumbent = Incumbent.connect(url);
        Jobs jobs = Jobs.builder(incumbent, database).build()) {
      Locks orders = Locks.builder(incumbent, "orders").fencedBy(database.fence()).build();
      jobs.schedule(
          JobDefinition.of("invoices", "* * * * * *", ZoneOffset.UTC),
          _ -> insert(database, "invoice", "job"));
      Await.until(() -> query(plain, "TABLE invoice").contains("job"));
      orders.call(1, Duration.ofMinutes(1), _ -> insert(database, "sales.orders", "lock"));
      for (String table : TABLES) {
        assertThatThrownBy(() -> insert(plain, table, "early")).hasMessageContaining("no grant");
      }

      query(plain, steps.get(0));

      for (String table : TABLES) {
        insert(plain, table, "unprotected");
      }
      orders.call(1, Duration.ofMinutes(1), _ -> insert(database, "sales.orders", "old"));
    }
    query(plain, steps.get(1));

    assertThat(query(plain, CATALOG)).isEqualTo(before);
    for (String table : TABLES) {
      insert(plain, table, "removed");
    }
    assertThat(query(plain, "TABLE invoice")).contains("job", "unprotected", "removed");
    assertThat(query(plain, "TABLE sales.orders")).contains("lock", "old", "removed");
  }

  private static List<String> steps() throws IOException {
    String page = Files.readString(Path.of("../../docs/guides/migrating.md"));
    String section = page.split("\n## Removing Incumbent\n", -1)[1].split("\n## ", -1)[0];
    return Pattern.compile("(?s)```sql\n(.*?)```")
        .matcher(section)
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  private static void protect(String table, String writer) {
    CommandLineRun run = CommandLineRun.at(url, "fence", "protect", table, writer, "--url", url);
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private static List<String> insert(DataSource source, String table, String who)
      throws SQLException {
    return query(source, "INSERT INTO %s VALUES ('%s')".formatted(table, who));
  }

  private static List<String> query(DataSource source, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
    }
    return values;
  }
}
