package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plans that a direct connection keeps. {@link PoolerTest} covers the other connections. */
@Tag("postgresql")
@Tag("ci")
final class PostgresPlansTest {
  private static final int ROWS = 20_000;
  private static PostgresServer server;

  private final String schema = "s" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url() + "&incumbentSchema=" + schema;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  /** Inserts, updates and reads ten records, in batches and singly. */
  private static void use(JdbcLeaseStore store, String prefix) {
    for (int i = 0; i < 10; i++) {
      ElectionName name = new ElectionName(prefix + i);
      for (int version = 0; version < 2; version++) {
        var next = Stores.record(version + 1, "x");
        var write = store.compareAndSetLater(name, version, next, Optional.empty());
        assertThat(write.toCompletableFuture().join()).isTrue();
        assertThat(store.sightLater(name).toCompletableFuture().join().stored()).contains(next);
      }
      assertThat(store.compareAndSet(name, 2, Stores.record(3, "x"))).isTrue();
      assertThat(store.read(name)).isPresent();
      store.ping();
    }
  }

  private static void readConcurrently(JdbcLeaseStore store) {
    for (int count = 1; count <= 40; count++) {
      IntStream.range(0, count)
          .mapToObj(i -> store.sightLater(new ElectionName("a" + i)).toCompletableFuture())
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static List<String> query(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return Stores.rows(statement.executeQuery(sql));
    }
  }

  private static List<String> plans(JdbcLeaseStore store, String columns) {
    String sql = "SELECT " + columns + " FROM pg_prepared_statements";
    return store.calls.reading(it -> query(it.connection(), sql), "the plans");
  }

  @Test
  void plansEachStatementOnceAndOnlyAFewSizesOfRead() {
    try (JdbcLeaseStore store = Stores.open(url)) {
      readConcurrently(store);
      readConcurrently(store);

      assertThat(plans(store, "custom_plans")).containsOnly("0");
      assertThat(plans(store, "cardinality(parameter_types)"))
          .isSubsetOf("1", "2", "4", "8", "16", "32", "64");
    }
  }

  @Test
  void keepsNoPlanIfTheUrlForbidsIt() {
    try (JdbcLeaseStore store = Stores.open(url + "&prepareThreshold=0")) {
      use(store, "a");

      assertThat(plans(store, "name")).isEmpty();
    }
  }

  @Test
  void planForAnEmptyTableDoesNotScanItOnceItIsFull() throws Exception {
    String table = schema + ".incumbent_election";
    try (JdbcLeaseStore store = Stores.open(url + "&ApplicationName=" + schema)) {
      Stores.connect(store);
      Stores.execute(
          url,
          "ALTER TABLE " + table + " SET (autovacuum_enabled = off)",
          "VACUUM ANALYZE " + table);
      use(store, "a");
      readConcurrently(store);
      String fill = "INSERT INTO %s SELECT n, 1, 1, '', '' FROM generate_series(1, %s) n";
      Stores.execute(url, fill.formatted(table, ROWS));

      use(store, "b");
      readConcurrently(store);
    }

    assertThat(statistic("seq_tup_read + idx_tup_fetch")).isBetween(1, ROWS - 1);
  }

  private int statistic(String expression) throws Exception {
    // A session reports its statistics when it ends.
    String sessions = "SELECT pid FROM pg_stat_activity WHERE application_name = '" + schema + "'";
    Await.until(() -> Stores.query(url, sessions).isEmpty());
    String read =
        "SELECT %s FROM pg_stat_user_tables WHERE relid = '%s.incumbent_election'::regclass";
    return Integer.parseInt(Stores.query(url, read.formatted(expression, schema)).getFirst());
  }

  @Test
  void listingLeavesTheSessionsSettings() throws Exception {
    String table = schema + ".incumbent_election";
    try (JdbcLeaseStore store = Stores.open(url + "&ApplicationName=" + schema)) {
      Stores.connect(store);
      String fill = "INSERT INTO %s SELECT n, 1, 1, '', '' FROM generate_series(1, %s) n";
      Stores.execute(url, fill.formatted(table, ROWS), "ANALYZE " + table);
      Stores.execute(url, "INSERT INTO " + table + " VALUES ('key', 1, 1, 'a#lock', '')");

      for (int i = 0; i < 10; i++) {
        assertThat(store.scanHeld("", "", 1_000, true).names())
            .containsExactly(new ElectionName("key"));
      }

      assertThat(plans(store, "current_setting('statement_timeout')")).containsOnly("0");
      assertThat(plans(store, "current_setting('plan_cache_mode')"))
          .containsOnly("force_generic_plan");
    }
  }

  @Test
  void s8_keptPlanWaitsForTheSynchronousStandbyButARequestForATurnDoesNot() throws Exception {
    PostgresServer primary =
        PostgresServer.begin(List.of("synchronous_standby_names=copy", "synchronous_commit=off"));
    PostgresServer standby = primary.standby("copy");
    try (JdbcLeaseStore store = Stores.open(primary.url())) {
      use(store, "a");
      standby.stop();

      store.requestYield("text");
      var write =
          store.compareAndSetLater(
              new ElectionName("a0"), 3, Stores.record(4, "x"), Optional.empty());

      String cancel =
          "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
      Await.until(() -> !Stores.query(primary.url(), cancel).isEmpty());
      assertThatThrownBy(write.toCompletableFuture()::join)
          .hasCauseInstanceOf(OutcomeUnknownException.class);
    } finally {
      standby.stop();
      primary.stop();
    }
  }

  @Test
  void applicationNeverGetsAConnectionWithTheStoresSettings() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(url);
      pool.setMaximumPoolSize(1);
      JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
      try (var store =
          new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities())) {
        readConcurrently(store);
        assertThat(plans(store, "name")).isNotEmpty();
      }

      try (Connection connection = pool.getConnection()) {
        assertThat(query(connection, "SHOW enable_seqscan")).containsExactly("on");
      }
    }
  }
}
