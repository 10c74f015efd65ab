package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class InvoicesTest {
  private final List<Process> replicas = new ArrayList<>();

  @Test
  void writesEachPeriodOnceAlthoughTheOnlyReplicaIsKilledInItsTransaction() throws Exception {
    PostgresServer server = PostgresServer.begin();
    String url = server.url();
    try (Connection blocker = DriverManager.getConnection(url);
        Statement statement = blocker.createStatement()) {
      statement.execute("CREATE TABLE invoice (period VARCHAR(30))");
      blocker.setAutoCommit(false);
      statement.execute("LOCK TABLE invoice IN SHARE MODE");
      Process first = start(url);
      String blocked =
          "SELECT 1 FROM pg_locks WHERE relation = 'invoice'::regclass AND NOT granted";
      Await.until("the job inserts", () -> !column(url, blocked).isEmpty());
      Instant interrupted =
          Instant.ofEpochMilli(
              Long.parseLong(column(url, "SELECT MIN(cron_instant) FROM incumbent_job").get(0)));

      first.destroyForcibly().waitFor();
      blocker.commit();
      start(url);
      start(url);

      String periods = "SELECT period FROM invoice ORDER BY period";
      Await.until("later periods follow", () -> column(url, periods).size() >= 4);
      List<Instant> written = column(url, periods).stream().map(Instant::parse).toList();
      for (int i = 0; i < written.size(); i++) {
        assertThat(written.get(i)).isEqualTo(interrupted.plusSeconds(5L * i));
      }
    } finally {
      replicas.forEach(Process::destroyForcibly);
      server.stop();
    }
  }

  private Process start(String url) throws IOException {
    Process replica =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Invoices.class.getName(),
                url)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(Path.of("target", "invoices.log").toFile()))
            .start();
    replicas.add(replica);
    return replica;
  }

  private static List<String> column(String url, String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }
}
