package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class PostgresStoreTest extends StoreContract {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final ClientConfig PATIENT =
      new ClientConfig(
          LeaseTimings.ofTtl(Duration.ofSeconds(40)), "test", Optional.of(Duration.ofSeconds(20)));
  private static PostgresServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = PostgresServer.begin();
    Path rules = Path.of(Stores.query(server.url(), "SHOW hba_file").getFirst());
    Files.writeString(
        rules, "host all rotated 127.0.0.1/32 scram-sha-256\n" + Files.readString(rules));
    Stores.execute(server.url(), "CREATE USER rotated SUPERUSER", "SELECT pg_reload_conf()");
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  String emptyDatabase() throws SQLException {
    String name = "e" + UUID.randomUUID().toString().replace('-', '_');
    Stores.execute(server.url(), "CREATE DATABASE " + name);
    return server.url().replace("/postgres?", "/" + name + "?");
  }

  @Override
  String rotate() throws SQLException {
    String password = UUID.randomUUID().toString();
    Stores.execute(server.url(), "ALTER USER rotated PASSWORD '" + password + "'");
    return password;
  }

  @Test
  void reportsAnUnknownOutcomeWhenAWritesReplyIsLost() throws Exception {
    LostReply.check(server, new StoreTimeouts(Duration.ofSeconds(2)));
  }

  /** Once a migration has made the tables, nobody who elects may make any. */
  @Test
  void needsOnlyTheDocumentedPrivileges() throws Exception {
    String url = emptyDatabase();
    String clerk = "clerk" + UUID.randomUUID().toString().replace('-', '_');
    String restricted = url.replaceFirst("user=\\w+", "user=" + clerk);
    Stores.execute(url, "CREATE ROLE " + clerk + " LOGIN PASSWORD 'clerk'");
    try (JdbcLeaseStore store = Stores.open(restricted)) {
      assertThatThrownBy(() -> store.read(ORDERS))
          .hasMessageContaining("do not exist, and this database user cannot create them")
          .hasMessageContaining("or the migration");
    }
    Stores.execute(url, PostgresStoreDialect.INSTANCE.schema().toArray(String[]::new));
    Stores.execute(
        url,
        "GRANT SELECT, INSERT, UPDATE ON incumbent_election TO " + clerk,
        "GRANT SELECT, INSERT ON incumbent_coordinator TO " + clerk);
    try (JdbcLeaseStore store = Stores.open(restricted)) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(store.list("", "", 10)).containsExactly(ORDERS);
    }
  }

  @Test
  void doesNotDoubleTheFullStopOfTheDatabasesMessage() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url)) {
      assertThat(store.read(ORDERS)).isEmpty();
      Stores.execute(
          url,
          "CREATE FUNCTION deny() RETURNS trigger LANGUAGE plpgsql"
              + " AS $$BEGIN RAISE insufficient_privilege USING MESSAGE = 'Denied.'; END$$",
          "CREATE TRIGGER deny BEFORE INSERT ON incumbent_election EXECUTE FUNCTION deny()");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, Stores.record(1, "first")))
          .hasMessageContaining("Denied. Check the URL");
    }
  }

  @Test
  void reportsARejectedLoginAndAReadOnlyUserAsFinal() throws Exception {
    String url = emptyDatabase();
    String reader = "reader" + UUID.randomUUID().toString().replace('-', '_');
    String restricted = url.replaceFirst("user=\\w+", "user=" + reader);
    try (JdbcLeaseStore owner = Stores.open(url);
        JdbcLeaseStore store = Stores.open(restricted)) {
      assertThat(owner.read(ORDERS)).isEmpty();
      assertThatThrownBy(store::clusterId).isInstanceOf(StoreDeniedException.class);

      Stores.execute(
          url,
          "CREATE ROLE " + reader + " LOGIN",
          "GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + reader);
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, Stores.record(1, "first")))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("permission denied for table incumbent_election");
    }
  }

  @Test
  void commitsDurablyWhateverTheRolesDefault() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url)) {
      assertThat(store.clusterId()).isNotEmpty();
    }
    for (String statement :
        List.of(
            PostgresStoreDialect.INSTANCE.insert(Stores.PATIENT),
            PostgresStoreDialect.INSTANCE.update(Stores.PATIENT))) {
      assertThat(settingAfter(url, statement, "off")).isEqualTo("on");
      assertThat(settingAfter(url, statement, "local")).isEqualTo("on");
      assertThat(settingAfter(url, statement, "remote_apply")).isEqualTo("remote_apply");
    }
  }

  /** Who knows an id that was lost refuses the one that is drawn next, for as long as it runs. */
  @Test
  void keepsItsReportedIdAcrossACrash() throws Exception {
    PostgresServer lazy = PostgresServer.begin(List.of("wal_writer_delay=10s"));
    try (JdbcLeaseStore first = Stores.open(lazy.url())) {
      String told = first.clusterId();

      lazy.restart();

      try (JdbcLeaseStore second = Stores.open(lazy.url())) {
        assertThat(second.clusterId()).isEqualTo(told);
      }
    } finally {
      lazy.stop();
    }
  }

  /** What a transaction commits with in which the statement changed a row. */
  private static String settingAfter(String url, String sql, String role) throws SQLException {
    boolean inserts = sql.startsWith("INSERT");
    try (Connection connection = DriverManager.getConnection(url);
        Statement other = connection.createStatement()) {
      other.execute("TRUNCATE incumbent_election");
      if (!inserts) {
        other.execute("INSERT INTO incumbent_election VALUES ('x', 1, 1, '', ''::bytea)");
      }
      other.execute("SET synchronous_commit = " + role);
      connection.setAutoCommit(false);
      change(connection, sql);
      return Stores.rows(other.executeQuery("SHOW synchronous_commit")).getFirst();
    }
  }

  private static void change(Connection connection, String sql) throws SQLException {
    boolean inserts = sql.startsWith("INSERT");
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      int at = 1;
      if (inserts) {
        statement.setString(at++, "x");
      }
      statement.setLong(at++, 2);
      statement.setLong(at++, 2);
      statement.setString(at++, "");
      statement.setBytes(at++, new byte[0]);
      if (!inserts) {
        statement.setString(at++, "x");
        statement.setLong(at++, 1);
        statement.setString(at++, StoreSchema.clusterOf(connection, PostgresStoreDialect.INSTANCE));
      }
      statement.setString(at, "");
      assertThat(PostgresStoreDialect.INSTANCE.change(statement)).isTrue();
    }
  }

  private static List<String> listeners(String url) throws SQLException {
    return Stores.query(
        url,
        "SELECT pid FROM pg_stat_activity WHERE datname = current_database()"
            + " AND query IN ('LISTEN incumbent_election', 'SELECT 1')");
  }

  private static void awaitListeners(String url, int many) throws Exception {
    for (int i = 0; i < 600 && listeners(url).size() != many; i++) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(listeners(url)).hasSize(many);
  }

  private static Coordinator hourly(String url) {
    return StoreCoordinators.connect(Stores.polledHourly(url), PATIENT, "hourly", false);
  }

  @Test
  void l4_aReleaseAndAHandOverWaitForNoPoll() throws Exception {
    String url = emptyDatabase();
    try (Coordinator one = hourly(url);
        Coordinator two = hourly(url)) {
      awaitListeners(url, 2);
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> second = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      assertThat(
              one.elections()
                  .requestHandover(Leading.ORDERS, new CandidateName("b"))
                  .get(30, TimeUnit.SECONDS))
          .isEqualTo(first.token());
      assertThat(Leading.within(second).token().value()).isEqualTo(2);
    }
  }

  @Test
  void listensAgainWhenItsConnectionWasLost() throws Exception {
    String url = emptyDatabase();
    Coordinator one = hourly(url);
    try (Coordinator two = hourly(url)) {
      awaitListeners(url, 2);
      Leadership _ = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> second = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      terminate(url, listeners(url));
      awaitListeners(url, 2);
      one.close();
      assertThat(Leading.within(second).token().value()).isEqualTo(2);
    } finally {
      one.close();
    }
  }

  @Test
  void l4_handsOverByPollingWhileThereIsNoListener() throws Exception {
    String url = emptyDatabase();
    Coordinator one = Coordinators.connect(url, PATIENT);
    try (Coordinator two = Coordinators.connect(url, PATIENT)) {
      awaitListeners(url, 2);
      Leadership _ = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> second = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      Stores.execute(
          url,
          "CREATE FUNCTION silent() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM"
              + " pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname ="
              + " current_database() AND query IN ('LISTEN incumbent_election', 'SELECT 1');"
              + " RETURN NULL; END $$",
          "CREATE TRIGGER silent AFTER UPDATE ON incumbent_election EXECUTE FUNCTION silent()");
      one.close();
      assertThat(Leading.within(second).token().value()).isEqualTo(2);
    } finally {
      one.close();
    }
  }

  /** Returns once they are gone: the server only sends them a signal. */
  private static void terminate(String url, List<String> pids) throws Exception {
    for (String pid : pids) {
      assertThat(Stores.query(url, "SELECT pg_terminate_backend(" + pid + ")"))
          .containsExactly("t");
    }
    for (int i = 0; i < 600 && listeners(url).stream().anyMatch(pids::contains); i++) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(listeners(url)).noneMatch(pids::contains);
  }
}
