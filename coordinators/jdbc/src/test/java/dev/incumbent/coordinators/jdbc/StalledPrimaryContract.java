package dev.incumbent.coordinators.jdbc;

import static dev.incumbent.testing.MysqlReplication.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.coordinators.jdbc.internal.MysqlHosts;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlReplication;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections with a URL while a real primary is stopped by a signal, beside a writable replica. */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StalledPrimaryContract {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final StoreTimeouts TIMEOUTS = new StoreTimeouts(Duration.ofSeconds(2));

  private MysqlReplication pair;
  private String database;

  abstract ServerProgram program();

  @BeforeAll
  final void start(@TempDir Path directory) throws Exception {
    pair = MysqlReplication.start(program(), directory);
    execute(pair.primary(), "CREATE USER clerk IDENTIFIED BY '" + MysqlServer.PASSWORD + "'");
  }

  @AfterAll
  final void stop() {
    if (pair != null) {
      pair.close();
    }
  }

  @BeforeEach
  final void createDatabase() throws SQLException {
    database = "e" + UUID.randomUUID().toString().replace("-", "");
    execute(pair.primary(), "CREATE DATABASE " + database);
    execute(pair.primary(), "GRANT ALL ON " + database + ".* TO clerk");
    pair.resume();
  }

  @AfterEach
  final void repair() throws SQLException {
    pair.primary().resume();
    execute(pair.primary(), "SET GLOBAL read_only = 0");
    execute(pair.replica(), "SET GLOBAL read_only = 0");
  }

  /** The clerk has no privilege to see the state of replication. */
  @ParameterizedTest
  @CsvSource({"mysql, elector", "mariadb, clerk"})
  final void s2_skipsAWritableReplicaUntilItsReplicationStops(String driver, String user)
      throws Exception {
    try (JdbcLeaseStore store = openChecked(driver, user)) {
      Optional<String> primary = findServer(store);
      pair.primary().stall();
      assertThat(findServer(store)).isEmpty();
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(pair.replica().port() + " is a writable replica");
      String version = "SELECT version FROM " + database + ".incumbent_election";
      assertThat(execute(pair.replica(), version)).isEqualTo("1");

      execute(pair.replica(), "STOP REPLICA");
      assertThat(awaitServer(store)).isNotEqualTo(primary);
    }
  }

  /** Each list of hosts has its own findings, so a second name of the replica gives none. */
  @ParameterizedTest
  @CsvSource({"mysql, elector, localhost", "mariadb, clerk, LOCALHOST"})
  final void s2_aProcessThatStartsDuringAStallSkipsTheReplicaToo(
      String driver, String user, String name) throws Exception {
    String port = ":" + pair.replica().port();
    String url = pair.url(driver, database, user).replace("127.0.0.1" + port, name + port);
    pair.awaitReplica();
    pair.primary().stall();
    // The second store starts when the primary is already known to be silent.
    for (int i = 0; i < 2; i++) {
      try (JdbcLeaseStore store = Stores.open(url, TIMEOUTS)) {
        Await.until(() ->
            String.valueOf(catchThrowable(store::clusterId))
                .contains(port + " is a writable replica"));
      }
    }
    execute(pair.replica(), "STOP REPLICA");
    try (JdbcLeaseStore store = Stores.open(url, TIMEOUTS)) {
      assertThat(awaitServer(store)).isPresent();
    }
  }

  /** As after a failover, when the former primary has returned as a replica. */
  @Test
  final void reportsAWritableReplicaThatIsTheFirstHost() throws Exception {
    pair.awaitReplica();
    String url =
        pair.url("mariadb", database, "clerk").replaceFirst("//([^,]+),([^/]+)", "//$2,$1");
    String primary = url.replaceFirst("//[^,]+,", "//");
    MysqlHosts hosts = new MysqlHosts(url, DriverManager::getConnection, Properties::new);
    try (Connection connection = DriverManager.getConnection(primary)) {
      assertThat(hosts.admit(primary, connection)).isTrue();
      assertThat(hosts.check("20000"))
          .singleElement()
          .asString()
          .contains(pair.replica().port() + " is a writable replica");
    } finally {
      hosts.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"mysql, elector, localhost", "mariadb, clerk, LOCALHOST"})
  final void s2_refusesAWritableReplicaThatComesBeforeThePrimary(
      String driver, String user, String name) throws Exception {
    pair.awaitReplica();
    String url = replicaFirst(driver, user, name);
    try (JdbcLeaseStore store = Stores.open(url, new StoreTimeouts(Duration.ofSeconds(20)))) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining(pair.replica().port() + " is a writable replica")
          .hasMessageContaining("read_only = ON");
      assertThat(execute(pair.replica(), "SHOW TABLES FROM " + database)).isEmpty();
      assertThat(execute(pair.primary(), "SHOW TABLES FROM " + database)).isEmpty();

      execute(pair.replica(), "SET GLOBAL read_only = 1");
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
    }
  }

  @Test
  final void keepsItsPrimaryWhenTheFirstHostReturnsAsAWritableReplica() throws Exception {
    execute(pair.replica(), "SET GLOBAL read_only = 1");
    pair.awaitReplica();
    JdbcAddress address =
        JdbcAddress.of(URI.create(replicaFirst("mariadb", "clerk", "Localhost")), Map.of());
    try {
      address.connect(TIMEOUTS).close();
      execute(pair.replica(), "SET GLOBAL read_only = 0");
      try (Connection again = address.connect(TIMEOUTS)) {
        assertThat(again.getMetaData().getURL()).contains(":" + pair.primary().port());
      }
    } finally {
      address.hosts().ifPresent(MysqlHosts::close);
    }
  }

  private String replicaFirst(String driver, String user, String name) {
    return pair.url(driver, database, user)
        .replaceFirst("//([^,]+),[^:]+([^/]+)", "//" + name + "$2,$1");
  }

  @Test
  final void usesAReplicaThatStillReplicatesOnceThePrimaryIsReadOnly() throws Exception {
    try (JdbcLeaseStore store = openChecked("mysql", "clerk")) {
      Optional<String> primary = awaitServer(store);
      execute(pair.primary(), "SET GLOBAL read_only = 1");
      assertThat(awaitServer(store)).isNotEqualTo(primary);
    }
  }

  @Test
  final void warnsOfNeitherAReadOnlyReplicaNorASecondNameOfThePrimary() throws Exception {
    execute(pair.replica(), "SET GLOBAL read_only = 1");
    String url = pair.url("mysql", database, "clerk");
    try (JdbcLeaseStore store =
        Stores.open(url.replace("//", "//localhost:" + pair.primary().port() + ","))) {
      assertThat(store.inspect().detail()).doesNotContain("writable");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mysql", "mariadb"})
  final void l2_abandonsOnlyThreeLoginsDuringAStall(String driver) throws Exception {
    String url = pair.url(driver, database, "clerk").replaceFirst(",[^/]+", "");
    StoreTimeouts hasty = new StoreTimeouts(Duration.ofMillis(400));
    try (JdbcLeaseStore patient = Stores.open(url)) {
      var _ = awaitServer(patient);
      long before = abortedLogins();
      pair.primary().stall();
      try (JdbcLeaseStore store = Stores.open(url, hasty)) {
        for (int i = 0; i < 12; i++) {
          assertThat(findServer(store)).isEmpty();
        }
        assertThatThrownBy(store::clusterId).hasMessageContaining("does not answer logins");
      }
      pair.primary().resume();
      Await.until("the server has counted them", () -> abortedLogins() - before >= 3);
      try (JdbcLeaseStore later = Stores.open(url)) {
        assertThat(awaitServer(later)).isPresent();
      }
      assertThat(abortedLogins() - before).isEqualTo(3);
    }
  }

  private long abortedLogins() throws SQLException {
    String schema = pair.primary().isMariadb() ? "information_schema" : "performance_schema";
    String query = "SELECT VARIABLE_VALUE FROM %s.global_status WHERE VARIABLE_NAME = '%s'";
    return Long.parseLong(execute(pair.primary(), query.formatted(schema, "ABORTED_CONNECTS")));
  }

  /** Opens a store on the primary, with one record, after a check has found the replica. */
  private JdbcLeaseStore openChecked(String driver, String user) throws SQLException {
    String url = pair.url(driver, database, user);
    try (JdbcLeaseStore patient = Stores.open(url, new StoreTimeouts(Duration.ofSeconds(20)))) {
      assertThat(patient.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      pair.awaitReplica();
      JdbcLeaseStore store = Stores.open(url, TIMEOUTS);
      BackendReport report = patient.inspect();
      assertThat(report.detail()).doesNotContain("writable");
      var _ = awaitServer(store);
      return store;
    }
  }

  private static Optional<String> awaitServer(JdbcLeaseStore store) {
    Await.until("a server answers", () -> findServer(store).isPresent());
    return store.sight(ORDERS).server();
  }

  private static Optional<String> findServer(JdbcLeaseStore store) {
    try {
      return store.sight(ORDERS).server();
    } catch (IncumbentException _) {
      return Optional.empty();
    }
  }
}
