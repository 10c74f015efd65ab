package dev.incumbent.cli.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.election.Coordinator;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * S-2: the quiescent records and heartbeat records that crashed holders left.
 *
 * <p>The directory {@code quiescent} has PostgreSQL's dump and the answers of {@code show --json}
 * from a build before 0.11.0. Three processes of {@code run --shared-renewals --ttl 10s} were idle
 * and then killed.
 */
@Tag("postgresql")
@Tag("ci")
@Timeout(180)
final class ReleasedQuiescentTest {
  @Test
  void endsTheHeartbeatAndTakesOverAfterTheRealTtl() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute(text("postgresql.sql"));
      for (String answer : text("postgresql.jsonl").lines().toList()) {
        EarlierAnswer.parse(answer).assertStillGivenBy(server.url());
      }
      assertThat(CommandLineRun.of("list", "--timeout", "60s", "--coordinator", server.url()).out())
          .contains("billing", "mail")
          .doesNotContain("incumbent-heartbeat");
      long version = heartbeatVersion(statement);

      try (Coordinator coordinator = Released.connect(server.url())) {
        assertThat(Released.lead(coordinator, "billing").token().value()).isGreaterThan(1);
        assertThat(Released.lead(coordinator, "mail").token().value()).isGreaterThan(1);
      }

      assertThat(heartbeatVersion(statement)).isNotEqualTo(version);
    } finally {
      server.stop();
    }
  }

  private static long heartbeatVersion(Statement statement) throws SQLException {
    String sql =
        "SELECT version FROM public.incumbent_election WHERE election = 'incumbent-heartbeat/0'";
    try (ResultSet row = statement.executeQuery(sql)) {
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }

  private static String text(String name) throws IOException {
    try (InputStream in = Released.class.getResourceAsStream("/released/quiescent/" + name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    }
  }
}
