package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.Coordinator;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where the election tables are, and what happens if another schema has them. */
@Tag("postgresql")
@Timeout(120)
final class PostgresSchemaTest {
  private static final String TABLES =
      "SELECT schemaname, tablename FROM pg_tables WHERE tablename LIKE 'incumbent%' ORDER BY 1, 2";
  private static final Logger LOG = Logger.getLogger(PostgresSchema.class.getName());
  private static final List<String> LOGGED = new CopyOnWriteArrayList<>();
  private static PostgresServer server;

  private final String database = "e" + UUID.randomUUID().toString().replace('-', '_');

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
    LOG.setFilter(record -> LOGGED.add(new SimpleFormatter().formatMessage(record)));
  }

  @AfterAll
  static void stop() throws Exception {
    LOG.setFilter(null);
    if (server != null) {
      server.stop();
    }
  }

  private String emptyDatabase() throws SQLException {
    Stores.execute(server.url(), "CREATE DATABASE " + database);
    return server.url().replace("/postgres?", "/" + database + "?");
  }

  private List<String> warnings() {
    return LOGGED.stream().filter(it -> it.contains(database)).toList();
  }

  private static String clusterId(String url) {
    try (JdbcLeaseStore store = Stores.open(url)) {
      return store.clusterId();
    }
  }

  @Test
  void createsTheNamedSchemaAndUsesItWhateverTheSearchPath() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore first = Stores.open(url + "&incumbentSchema=Elect-$1")) {
      assertThat(first.compareAndSet(Leading.ORDERS, 0, Stores.record(1, "first"))).isTrue();
    }
    Stores.execute(
        url, "CREATE SCHEMA shop", "ALTER DATABASE " + database + " SET search_path = shop");
    try (JdbcLeaseStore second = Stores.open(url + "&incumbentSchema=Elect-$1")) {
      assertThat(second.compareAndSet(Leading.ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(second.read(Leading.ORDERS)).contains(Stores.record(2, "second"));
      assertThat(second.list("", "", 10)).containsExactly(Leading.ORDERS);
    }
    assertThat(Stores.query(url, TABLES))
        .containsExactly("Elect-$1 | incumbent_coordinator", "Elect-$1 | incumbent_election");
  }

  @Test
  void takesTheSchemaBesideADataSource() throws Exception {
    String url = emptyDatabase();
    try (HikariDataSource pool = DataSourceContract.pool(url);
        Coordinator coordinator = JdbcProvider.connect(pool, ClientConfig.of("a"), "elections")) {
      Leading.within(Leading.lead(coordinator, "a")).requireValid();
    }
    assertThat(Stores.query(url, TABLES)).hasSize(2).allMatch(it -> it.startsWith("elections |"));
  }

  @Test
  void needsNoPrivilegeOnTheDatabaseIfTheSchemaExists() throws Exception {
    String url = emptyDatabase();
    Stores.execute(
        url, "CREATE ROLE " + database + " LOGIN", "CREATE SCHEMA own AUTHORIZATION " + database);
    String restricted = url.replace("user=postgres", "user=" + database);

    assertThat(clusterId(restricted + "&incumbentSchema=own")).isNotEmpty();
    assertThatThrownBy(() -> clusterId(restricted + "&incumbentSchema=other"))
        .hasMessageContaining("permission denied for database");
  }

  @Test
  void printsTheStatementsForTheNamedSchema() throws Exception {
    String url = emptyDatabase();
    List<String> printed = new JdbcProvider().schema(URI.create(url + "&incumbentSchema=own"));
    Stores.execute(url, printed.toArray(String[]::new));
    assertThat(Stores.query(url, TABLES)).hasSize(2).allMatch(it -> it.startsWith("own |"));
  }

  @Test
  void s2_startsNoSecondTablesUnlessTheirSchemaIsNamed() throws Exception {
    String url = emptyDatabase();
    String first = clusterId(url);
    Stores.execute(url, "CREATE SCHEMA shop");
    String moved = url + "&currentSchema=shop";

    assertThatThrownBy(() -> clusterId(moved))
        .isInstanceOf(StoreDeniedException.class)
        .hasMessageContainingAll(
            "\"public\" to share", "\"shop\" for a separate", "incumbentSchema");
    assertThat(Stores.query(url, TABLES)).allMatch(it -> it.startsWith("public |"));
    assertThat(clusterId(moved + ",public")).isEqualTo(first);

    // As a migration does.
    Stores.execute(moved, new JdbcProvider().schema(URI.create(url)).toArray(String[]::new));
    assertThatThrownBy(() -> clusterId(moved)).isInstanceOf(StoreDeniedException.class);
    assertThat(Stores.query(url, "TABLE shop.incumbent_coordinator")).isEmpty();

    assertThat(clusterId(moved + "&incumbentSchema=public")).isEqualTo(first);
    assertThat(clusterId(moved + "&incumbentSchema=shop")).isNotEqualTo(first);
  }

  @Test
  void startsBesideTemporaryTablesAndThoseThatItsRoleCanOnlyRead() throws Exception {
    String url = emptyDatabase();
    var _ = clusterId(url + "&incumbentSchema=incumbent_bench_1");
    String first = clusterId(url);
    Stores.execute(
        url,
        "CREATE ROLE # LOGIN; CREATE SCHEMA own AUTHORIZATION #; GRANT SELECT ON incumbent_election TO #"
            .replace("#", database));

    String other = url.replace("user=postgres", "user=" + database) + "&currentSchema=own";
    assertThat(clusterId(other)).isNotEqualTo(first);
  }

  @Test
  void warnsOfTablesInASecondSchemaUnlessOneWasNamed() throws Exception {
    String url = emptyDatabase();
    String first = clusterId(url);
    Stores.execute(
        url, "CREATE SCHEMA shop", "ALTER DATABASE " + database + " SET search_path = shop");
    String second = clusterId(url + "&incumbentSchema=shop");
    assertThat(warnings()).isEmpty();

    assertThat(clusterId(url)).isEqualTo(second).isNotEqualTo(first);
    assertThat(clusterId(url + "&incumbentSchema=public")).isEqualTo(first);
    assertThat(clusterId(url + "&currentSchema=public")).isEqualTo(first);

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("in schema \"shop\", but they also exist in schema \"public\"")
        .doesNotContain("not-to-be-shown");
  }

  @Test
  void refusesNamesThatAreInvalidAmbiguousOrForAnotherDatabase() {
    assertThatThrownBy(() -> Stores.open(server.url() + "&incumbentSchema=a%22b"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is invalid");
    assertThatThrownBy(() -> Stores.open(server.url() + "&incumbentSchema=a&incumbentSchema=b"))
        .hasMessageContaining("Two schemas");
    assertThatThrownBy(() -> Stores.open("jdbc:mariadb://127.0.0.1/db?incumbentSchema=a"))
        .hasMessageContaining("only on PostgreSQL");
  }
}
