package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("postgresql")
final class PostgresDataSourceTest extends DataSourceContract {
  private static final String END_ALL_OTHERS =
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
          + " WHERE pid <> pg_backend_pid() AND backend_type = 'client backend'";

  private static PostgresServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = PostgresServer.begin();
    // Before any test creates tables in another schema.
    try (JdbcLeaseStore store = Stores.open(server.url())) {
      var _ = store.clusterId();
    }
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

  @Test
  void takesTheDriversOwnDataSource() throws Exception {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url());

    try (Coordinator coordinator = JdbcProvider.connect(source, ClientConfig.of("a"))) {
      Leading.within(Leading.lead(coordinator, "own")).requireValid();
    }
  }

  @Test
  void treatsAnUncheckedExceptionOfTheDataSourceAsAnOutage() throws Exception {
    AtomicBoolean fails = new AtomicBoolean();
    try (HikariDataSource pool =
        new HikariDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            if (fails.get()) {
              throw new IllegalStateException("no target for password=hunter2");
            }
            return super.getConnection();
          }
        }) {
      pool.setJdbcUrl(server.url());
      JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
      fails.set(true);
      try (JdbcLeaseStore store =
          new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities())) {
        ElectionName election = new ElectionName("unchecked");

        assertThatThrownBy(() -> store.compareAndSet(election, 0, Stores.record(1, "first")))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("no target")
            .extracting(Throwables::getStackTrace, STRING)
            .doesNotContain("hunter2");

        fails.set(false);
        assertThat(store.compareAndSet(election, 0, Stores.record(1, "first"))).isTrue();
      }
    }
  }

  @Test
  void namesTheErrorThatKeepsHikariFromConnecting() throws Exception {
    Stores.execute(
        server.url(), "CREATE USER limited; CREATE SCHEMA limited AUTHORIZATION limited");
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url() + "&currentSchema=limited");
    source.setUser("limited");
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(source);
      pool.setConnectionTimeout(600_000);
      try (Coordinator coordinator = connect(pool, "a")) {
        Leading.within(Leading.lead(coordinator, "limited")).requireValid();
        // A login that is in progress would escape both the limit and the termination.
        Await.until(() -> pool.getHikariPoolMXBean().getTotalConnections() == 10);

        Stores.execute(
            server.url(),
            "ALTER ROLE limited CONNECTION LIMIT 0; COMMIT; "
                + END_ALL_OTHERS
                + " AND usename = 'limited'");

        Await.until(() -> coordinator.health().why().contains("too many connections"));
      }
    }
  }

  /** During a switchover the database's name leads to the standby for a while. */
  @Test
  void dropsAConnectionThatReachedAStandby() throws Exception {
    PostgresServer standby = server.standby("reader");
    try (TcpProxy name = new TcpProxy(standby.port())) {
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl(server.url(name.port()));
      JdbcAddress address = JdbcAddress.of(source, Optional.empty());
      try (JdbcLeaseStore store =
          new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities())) {
        ElectionName election = new ElectionName("switchover");
        assertThatThrownBy(() -> store.read(election)).hasMessageContaining("is a standby");

        name.leadTo(server.port());

        assertThat(store.compareAndSet(election, 0, Stores.record(1, "first"))).isTrue();
      }
    } finally {
      standby.stop();
    }
  }

  @Test
  void renewsAPoolThatIsFullOfConnectionsToAStandby() throws Exception {
    PostgresServer standby = server.standby("demoted");
    try (TcpProxy name = new TcpProxy(standby.port());
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(server.url(name.port()));
      JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
      Await.until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 10);
      name.leadTo(server.port());

      assertThatThrownBy(() -> address.connect(Stores.PATIENT)).hasMessageContaining("standby");

      String sessions = "SELECT 1 FROM pg_stat_activity WHERE backend_type = 'client backend'";
      Await.until(() -> Stores.query(standby.url(), sessions).size() == 1);
    } finally {
      standby.stop();
    }
  }

  @Test
  void continuesAfterAnAdministratorTerminatesItsConnections() throws Exception {
    try (HikariDataSource pool = pool(server.url());
        Coordinator coordinator = connect(pool, "a")) {
      Leadership leadership = Leading.within(Leading.lead(coordinator, "c"));

      try (Connection connection = pool.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute(END_ALL_OTHERS);
      }

      assertThat(leadership.stopSignal().await(TTL.multipliedBy(2))).isFalse();
      leadership.requireValid();
    }
  }

  /** Without the use of its schema, the dropped role finds no table instead of being denied. */
  @ParameterizedTest
  @CsvSource({"denied, PUBLIC", "hidden, hidden"})
  void continuesAfterItsUserIsRotated(String group, String schemaUser) throws Exception {
    Stores.execute(
        server.url(),
        ("CREATE ROLE # ; CREATE SCHEMA # AUTHORIZATION #; CREATE USER #1 IN ROLE #;"
                + (" CREATE USER #2 IN ROLE #; GRANT USAGE ON SCHEMA # TO " + schemaUser))
            .replace("#", group));
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url() + "&currentSchema=" + group);
    source.setUser(group + 1);
    JdbcAddress address = JdbcAddress.of(source, Optional.empty());
    try (JdbcLeaseStore store =
        new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities())) {
      ElectionName election = new ElectionName(group);
      Set<ElectionName> notified = ConcurrentHashMap.newKeySet();
      store.onChange(notified::add);
      assertThat(store.read(election)).isEmpty();
      String locks =
          "SELECT classid::int8 << 32 | objid::int8 FROM pg_locks JOIN pg_stat_activity USING (pid)"
              + " WHERE locktype = 'advisory' AND query ~ 'LISTEN|SELECT 1' AND state = 'idle'"
              + (" AND usename = '" + group + "1'");
      Await.until("it listens", () -> !Stores.query(server.url(), locks).isEmpty());
      Set<Long> own = Set.of(Long.valueOf(Stores.query(server.url(), locks).getFirst()));

      source.setUser(group + 2);
      Stores.execute(server.url(), "REASSIGN OWNED BY #1 TO #; DROP ROLE #1".replace("#", group));

      assertThatThrownBy(() -> store.compareAndSet(election, 0, Stores.record(1, "old user")))
          .isInstanceOf(UnavailableException.class);
      assertThat(store.compareAndSet(election, 0, Stores.record(1, "new user"))).isTrue();
      Await.until("the listener still works", () -> notified.contains(election));
      assertThat(store.livenessLocks().orElseThrow().probe(own).held()).isEqualTo(own);
    }
  }
}
