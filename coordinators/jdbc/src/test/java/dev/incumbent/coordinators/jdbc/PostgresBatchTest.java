package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

@Tag("postgresql")
final class PostgresBatchTest extends BatchContract {
  private static PostgresServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  StoreServer server() {
    return server;
  }

  private void trigger(String when, String body) throws SQLException {
    Stores.execute(
        url,
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN "
            + body
            + " RETURN NEW; END$$",
        "CREATE CONSTRAINT TRIGGER t AFTER INSERT OR UPDATE ON incumbent_election "
            + when
            + " FOR EACH ROW EXECUTE FUNCTION f()");
  }

  private void renewInOneTransaction(String table) throws Exception {
    create(20);
    assertThat(answers(asOneBatch(() -> each(20, row -> write(row, 1, 2))))).containsOnly(true);
    assertThat(Stores.query(url, "SELECT xmin::text FROM " + table + " WHERE version = 2"))
        .hasSize(20)
        .containsOnly(
            Stores.query(url, "SELECT xmin::text FROM " + table + " WHERE election = 'e0'")
                .getFirst());
  }

  @Test
  void commitsOnceBehindAPoolerAndLeavesNoSetting() throws Exception {
    try (PgBouncer pooler = PgBouncer.before(server.port())) {
      String pooled = through(pooler.port()) + "&prepareThreshold=0";
      connect(pooled, PATIENT);
      renewInOneTransaction("incumbent_election");
      assertThat(Stores.query(pooled, "SHOW lock_timeout")).containsExactly("0");
    }
  }

  @Test
  void commitsOnceInANamedSchemaAndInSimpleQueryMode() throws Exception {
    store.close();
    Stores.execute(url, "DROP TABLE incumbent_election, incumbent_coordinator");
    connect(url + "&incumbentSchema=own&preferQueryMode=simple", PATIENT);
    renewInOneTransaction("own.incumbent_election");
    Stores.execute(url, "DROP SCHEMA own CASCADE");
  }

  @Test
  void renewsOnlyTheNamedRowsOfAPartitionedTable() throws Exception {
    Stores.execute(
        url,
        "ALTER TABLE incumbent_election RENAME TO template",
        "CREATE TABLE incumbent_election (LIKE template INCLUDING ALL) PARTITION BY LIST (election)",
        "CREATE TABLE renewed PARTITION OF incumbent_election FOR VALUES IN ('e0', 'e1')",
        "CREATE TABLE untouched PARTITION OF incumbent_election FOR VALUES IN ('e2', 'e3')",
        "CREATE TABLE others PARTITION OF incumbent_election DEFAULT");
    create(4);
    assertThat(Stores.query(url, "SELECT 1 FROM renewed r JOIN untouched u ON r.ctid = u.ctid"))
        .hasSize(2);

    assertThat(answers(asOneBatch(() -> each(2, row -> write(row, 1, 2))))).containsOnly(true);

    assertThat(Stores.query(url, "SELECT election FROM incumbent_election WHERE version = 2"))
        .containsExactlyInAnyOrder("e0", "e1");
  }

  @Test
  void renewalsOfAClientsElectionsShareTransactions() throws Exception {
    int elections = 50;
    ClientConfig config = ClientConfig.of("test").withTtl(Duration.ofSeconds(20));
    try (Coordinator coordinator = Coordinators.connect(url, config)) {
      for (int row = 0; row < elections; row++) {
        Candidacy _ =
            coordinator.campaign(
                CampaignConfig.of(name(row), new CandidateName("a")).build(),
                leadership -> leadership.stopSignal().await());
      }
      String held = "SELECT xmin::text FROM incumbent_election WHERE holder = 'a'";
      Await.until("all are led", () -> Stores.query(url, held).size() == elections);
      List<String> granted = Stores.query(url, held);
      Await.until(
          "all were renewed in at most five transactions",
          () -> {
            Set<String> latest = Set.copyOf(Stores.query(url, held));
            return latest.size() <= 5 && Collections.disjoint(latest, granted);
          });
    }
  }

  @Test
  void notifiesOfEachChangedRow() throws Exception {
    create(5);
    try (Connection listener = DriverManager.getConnection(url);
        Statement statement = listener.createStatement()) {
      statement.execute("LISTEN " + PostgresStoreDialect.CHANNEL);
      answers(asOneBatch(() -> each(5, row -> write(row, row == 0 ? 7 : 1, 2))));
      List<String> names = new ArrayList<>();
      Await.until(() -> {
        for (var one : listener.unwrap(PGConnection.class).getNotifications(10)) {
          names.add(one.getParameter());
        }
        return names.size() >= 2 + 4;
      });
      assertThat(names.subList(2, names.size())).containsExactlyInAnyOrder("e1", "e2", "e3", "e4");
    }
  }

  @Test
  void commitsDurablyWhateverTheSessionsDefault() throws Exception {
    Stores.execute(url, "CREATE TABLE seen (setting text)");
    trigger(
        "INITIALLY DEFERRED",
        "INSERT INTO seen VALUES"
            + " (current_setting('synchronous_commit') || ' ' || current_setting('lock_timeout'));");
    connect(url + "&options=-c%20synchronous_commit=off", PATIENT);
    renewInOneTransaction("incumbent_election");
    assertThat(Stores.query(url, "SELECT DISTINCT setting FROM seen")).containsExactly("on 1min");
  }

  @Test
  void aWarningLeavesEveryRowsOutcomeUnknown() throws Exception {
    create(3);
    trigger("INITIALLY DEFERRED", "IF NEW.version = 2 THEN RAISE WARNING 'only local'; END IF;");
    for (CompletableFuture<Boolean> write : asOneBatch(() -> each(3, row -> write(row, 1, 2)))) {
      assertThatThrownBy(write::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }
    assertThat(database.count(UPDATES)).isEqualTo(2);
  }

  @Test
  void serializationFailureIsAConflictOnlyForItsOwnRow() throws Exception {
    create(3);
    trigger(
        "", "IF NEW.election = 'e1' AND NEW.version = 2 THEN RAISE serialization_failure; END IF;");
    assertThat(answers(asOneBatch(() -> each(3, row -> write(row, 1, 2)))))
        .containsExactly(true, false, true);
  }

  @Test
  void abortsABatchThatOutlastsEveryDriverTimeout() throws Exception {
    create(1);
    // Each notice restarts the driver's read timeout.
    trigger("", "LOOP RAISE NOTICE 'busy'; PERFORM pg_sleep(0.05); END LOOP;");
    connect(url, Duration.ofSeconds(2));
    assertThatThrownBy(write(0, 1, 2)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void s1_changesNoRowForTheOldPrimaryAfterAFailover() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      connect(through(proxy.port()), PATIENT);
      create(5);
      Optional<String> before = store.sightLater(name(0)).toCompletableFuture().join().server();
      PostgresServer replica = server.lagging();
      try {
        proxy.leadTo(replica.port());
        proxy.reset();
        ElectionName any = name(0);
        Await.until(
            () -> store.sightLater(any).handle((_, e) -> e == null).toCompletableFuture().join());
        Optional<String> after = store.sightLater(any).toCompletableFuture().join().server();
        StoredRecord next = Stores.record(2, "next");
        assertThat(
                answers(
                    asOneBatch(
                        () -> each(5, at -> write(name(at), 1, next, at < 3 ? before : after)))))
            .containsExactly(false, false, false, true, true);
      } finally {
        replica.stop();
      }
    }
  }
}
