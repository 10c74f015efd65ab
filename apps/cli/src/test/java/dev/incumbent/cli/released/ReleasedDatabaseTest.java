package dev.incumbent.cli.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.files.FileFence;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1, S-3: elections and fences in the tables of an earlier version come back whole. */
@Timeout(180)
final class ReleasedDatabaseTest {
  /** The largest token that was granted in {@code billing}. */
  private static final long LAST_TOKEN = 9_001;

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void opensElectionsInSqlite(Released release) throws Exception {
    String uri = "jdbc:sqlite:" + release.copy("elections.db", directory);
    List<EarlierAnswer> answers =
        release == Released.V0_1
            ? release.answers("sqlite-nightly.json")
            : release.answers("sqlite-nightly.json", "sqlite-daily.json");
    for (EarlierAnswer answer : answers) {
      answer.assertStillGivenBy(uri);
    }
    try (Coordinator coordinator = Released.connect(uri)) {
      assertThat(Released.lead(coordinator, "nightly").token().value())
          .isGreaterThan(release == Released.V0_1 ? 4 : 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("sqlite")
  @Tag("ci")
  void opensElectionsAndFencesInSqlite(Released release) throws Exception {
    assertComesBack(release, "sqlite", "jdbc:sqlite:" + release.copy("sqlite.db", directory));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("h2")
  @Tag("ci")
  void opensElectionsAndFencesInH2(Released release) throws Exception {
    String uri = "jdbc:h2:" + directory.resolve("h2") + ";USER=sa";
    execute(uri, "RUNSCRIPT FROM '" + release.copy("h2.sql", directory) + "'");
    assertComesBack(release, "h2", uri);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("postgresql")
  @Tag("ci")
  void opensElectionsAndFencesInPostgres(Released release) throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      execute(server.url(), Files.readString(release.copy("postgresql.sql", directory)));
      assertComesBack(release, "postgresql", server.url());
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_3")
  void opensTheSchedulesAndOutcomesOfCommands(Released release) throws Exception {
    String uri = "jdbc:sqlite:" + release.copy("elections.db", directory);
    for (String election : List.of("report", "broken", "tick")) {
      release.answers("sqlite-" + election + ".json").getFirst().assertStillGivenBy(uri);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_3")
  void continuesAFileFence(Released release) throws Exception {
    String uri = "jdbc:sqlite:" + release.copy("elections.db", directory);
    release.unpack("reports.tgz", directory);
    try (FileFence fence = FileFence.of(directory.resolve("reports"));
        Coordinator coordinator = Released.connect(uri)) {
      assertThat(fence.findState().orElseThrow().token()).isEqualTo(1);
      Leadership today = Released.lead(coordinator, "files", fence);
      assertThat(today.token().value()).isEqualTo(2);
      assertThat(fence.as(today).read("daily.csv")).hasValue("total\n".getBytes(UTF_8));
      fence.as(today).replace("daily.csv", "new".getBytes(UTF_8));
    }
    assertThat(directory.resolve("reports/daily.csv")).hasContent("new");
  }

  private static void execute(String uri, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(uri);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void assertComesBack(Released release, String database, String uri)
      throws Exception {
    for (EarlierAnswer answer : release.answers(database + ".jsonl")) {
      answer.assertStillGivenBy(uri);
      JsonObject said = answer.said();
      if (said.get("election").getAsString().equals("billing")) {
        assertClaimed(uri, "post", said.getAsJsonObject("holder"));
      } else if (said.get("election").getAsString().startsWith("ledger")) {
        assertClaimed(uri, "ledger", said.getAsJsonArray("history").get(0).getAsJsonObject());
      }
    }
    assertThat(fence(uri, "unclaimed").findRecord().orElseThrow().grant()).isEmpty();
    assertGoesOn(uri, fence(uri, "post"));
  }

  private static void assertClaimed(String uri, String scope, JsonObject by) throws Exception {
    FenceRecord row = fence(uri, scope).findRecord().orElseThrow();
    assertThat(List.of(row.token(), row.grant()))
        .as("token and grant of the claimed fence '%s'", scope)
        .containsExactly(by.get("token").getAsLong(), by.get("grant").getAsString());
    assertThat(row.claimedAt()).as("when '%s' was claimed", scope).isPresent();
  }

  private static JdbcFence fence(String uri, String scope) {
    return JdbcFence.of(ReleaseWriter.source(uri), scope, scope);
  }

  /** The old leader may write until today's has claimed the fence, and not after. */
  private static void assertGoesOn(String uri, JdbcFence fence) throws Exception {
    FenceRecord row = fence.findRecord().orElseThrow();
    FencedWriter old =
        new FencedWriter(
            row.space(),
            new FencingToken(row.token()),
            GrantId.parse(row.grant()),
            () -> Duration.ofMinutes(1));
    fence.transaction(old, _ -> true);
    try (Coordinator coordinator = Released.connect(uri)) {
      Leadership today = Released.lead(coordinator, "billing", fence);
      assertThat(today.token().value()).isGreaterThan(LAST_TOKEN);
      fence.transaction(today, _ -> true);
      assertThatThrownBy(() -> fence.transaction(old, _ -> true))
          .isInstanceOf(StaleTokenException.class);
    }
  }
}
