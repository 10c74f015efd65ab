package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.incumbent.fencing.internal.LocalSettings;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** A fenced connection finds its transaction's local settings in the statements that it runs. */
@Tag("postgresql")
@Timeout(120)
class PostgresLocalSettingsTest {
  private static PostgresServer server;
  private static FencedDataSource database;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
    var driver = new PGSimpleDataSource();
    driver.setUrl(server.url(server.port()));
    database = FencedDataSource.of(driver);
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  @Test
  void everySpellingGivesTheSameValue() throws SQLException {
    for (String sql :
        List.of(
            "SET LOCAL search_path = acme, public",
            "/* native query */ set local SEARCH_PATH to \"acme\", 'public';",
            "SELECT 1; SET LOCAL search_path TO other; SET LOCAL search_path TO ACME,public",
            "SELECT pg_catalog.set_config('search_path', 'acme, public', true)")) {
      assertThat(after(sql)).as(sql).isEqualTo(Map.of("search_path", "acme,public"));
    }
    assertThat(after("SET LOCAL SCHEMA 'acme'")).isEqualTo(Map.of("search_path", "acme"));
    assertThat(after("SET LOCAL ROLE pg_monitor")).isEqualTo(Map.of("role", "pg_monitor"));
    assertThat(after("SET LOCAL SESSION AUTHORIZATION pg_monitor"))
        .isEqualTo(Map.of("session_authorization", "pg_monitor"));
  }

  @Test
  void ignoresWhatCannotChooseATenantForOneTransaction() throws SQLException {
    for (String sql :
        List.of(
            "SET search_path = acme",
            "SELECT set_config('app.tenant', 'acme', false)",
            "SET LOCAL lock_timeout = 5; SET LOCAL incumbent.bypass = on",
            "SELECT 'set_config(''role'', ''a'', true); SET LOCAL ROLE a' -- ; SET LOCAL ROLE a",
            "SET LOCAL ROLE pg_monitor; RESET ROLE",
            "SET LOCAL app.tenant = 1; SET LOCAL app.tenant TO DEFAULT")) {
      assertThat(after(sql)).as(sql).isEmpty();
    }
  }

  @Test
  void fillsInParametersAndForgetsAtTheEndOfTheTransaction() throws SQLException {
    String sql = "SELECT ?, '?', set_config(?, ?, ?), set_config('app.user', concat(?, 1), true)";
    try (Connection connection = database.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      List<Object> parameters = List.of(0, "app.tenant", "a', (b", true, 7);
      for (int i = 0; i < parameters.size(); i++) {
        statement.setObject(i + 1, parameters.get(i));
      }
      statement.execute();
      assertThat(settings(connection)).isEmpty();
      connection.setAutoCommit(false);
      for (AutoCloseable end :
          List.<AutoCloseable>of(
              connection::commit, connection::rollback, () -> connection.setAutoCommit(true))) {
        statement.execute();
        assertThat(settings(connection))
            .isEqualTo(Map.of("app.tenant", "a', (b", "app.user", "concat(7,1)"));
        assertThatCode(end::close).doesNotThrowAnyException();
        assertThat(settings(connection)).isEmpty();
      }
    }
  }

  private static Map<String, String> after(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute(sql);
      return settings(connection);
    }
  }

  private static Map<String, String> settings(Connection connection) throws SQLException {
    return connection.unwrap(LocalSettings.class).values();
  }
}
