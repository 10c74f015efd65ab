package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderFaults;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the shared protocol asks of a store, and what a database adds to that. */
@Timeout(120)
abstract class StoreContract extends LeaseStoreKit {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final Pattern SERVER = Pattern.compile("//127\\.0\\.0\\.1:(\\d+)");

  /** The URL of a database that has no tables of ours yet. */
  abstract String emptyDatabase() throws Exception;

  /** Opens the store that the kit checks. */
  JdbcLeaseStore open(String url, StoreTimeouts timeouts) {
    return Stores.open(url, timeouts);
  }

  @Override
  protected final StoreUnderTest store() throws Exception {
    String url = emptyDatabase();
    StoreUnderFaults.Deletion deletion = election -> Stores.delete(url, election);
    StoreUnderTest.Damage damage =
        election ->
            Stores.execute(
                url, "UPDATE incumbent_election SET body = '' WHERE election = '" + election + "'");
    Matcher server = SERVER.matcher(url);
    if (!server.find()) {
      return StoreUnderTest.local((_, call) -> open(url, new StoreTimeouts(call)))
          .deletedBy(deletion)
          .damagedBy(damage);
    }
    String own = server.group();
    StoreUnderTest underTest =
        StoreUnderTest.at(
                Integer.parseInt(server.group(1)),
                (port, call) ->
                    open(url.replace(own, "//127.0.0.1:" + port), new StoreTimeouts(call)))
            .deletedBy(deletion)
            .damagedBy(damage);
    String anonymous = url.replaceAll("user=\\w+&password=[\\w-]+", "user=rotated");
    return underTest.rotatedBy(
        this::rotate,
        file ->
            (port, call) -> {
              JdbcAddress address =
                  JdbcAddress.of(
                      URI.create(anonymous.replace(own, "//127.0.0.1:" + port)),
                      Map.of("INCUMBENT_JDBC_PASSWORD_FILE", file.toString()));
              return new JdbcLeaseStore(
                  address, new StoreTimeouts(call), address.dialect().capabilities());
            });
  }

  /** Gives the user {@code rotated} a new password, and returns it. */
  String rotate() throws Exception {
    return Assumptions.abort("this server's passwords are not rotated");
  }

  @Test
  final void showsPeopleTheTokenAndTheHolder() throws Exception {
    try (JdbcLeaseStore store = Stores.open(emptyDatabase())) {
      StoredRecord record = new StoredRecord(-2, Long.MAX_VALUE, "größter 𝕏", Bytes.utf8("body"));
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
      assertThat(store.compareAndSet(ORDERS, 1, record)).isTrue();
      assertThat(store.read(ORDERS)).contains(record);
    }
  }

  @Test
  void keepsItsIdAndRejectsRecreatedTables() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url);
        JdbcLeaseStore other = Stores.open(url)) {
      assertThat(other.clusterId()).isEqualTo(store.clusterId());
      Stores.execute(url, "DROP TABLE incumbent_election", "DROP TABLE incumbent_coordinator");
      assertThatThrownBy(() -> other.read(ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("cluster id is missing");
      try (JdbcLeaseStore later = Stores.open(url)) {
        assertThat(later.clusterId()).isNotEqualTo(store.clusterId());
        for (int i = 0; i < 2; i++) {
          assertThatThrownBy(() -> store.read(ORDERS))
              .isInstanceOf(LeadershipLostException.class)
              .hasMessageContaining(later.clusterId());
        }
      }
    }
  }

  @Test
  void writesNothingOnAnOpenConnectionOnceTheClusterIdHasChanged() throws Exception {
    String url = emptyDatabase();
    ElectionName mail = new ElectionName("mail");
    try (JdbcLeaseStore updating = Stores.open(url);
        JdbcLeaseStore inserting = Stores.open(url)) {
      assertThat(updating.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(inserting.read(mail)).isEmpty();
      Stores.execute(url, "UPDATE incumbent_coordinator SET cluster_id = 'other'");

      assertThatThrownBy(() -> updating.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
          .isInstanceOf(LeadershipLostException.class);
      assertThatThrownBy(() -> inserting.compareAndSet(mail, 0, Stores.record(2, "second")))
          .isInstanceOf(LeadershipLostException.class);
      assertThat(Stores.query(url, "SELECT version FROM incumbent_election")).containsExactly("1");
    }
  }

  @Test
  void s1_theHolderRecreatesADeletedRowAndNoTokenIsReused() throws Exception {
    String url = emptyDatabase();
    Coordinator one = connect(url);
    try (Coordinator two = connect(url)) {
      Leadership first = Leading.within(Leading.lead(one, "a"));
      CompletableFuture<Leadership> next = Leading.lead(two, "b");
      Leading.awaitQueue(one);
      Stores.execute(url, "DELETE FROM incumbent_election");
      awaitRow(url, "a | " + first.token());
      assertThat(first.stopSignal().cause()).as("the holder goes on").isEmpty();
      one.close();
      assertThat(Leading.within(next).token().value()).isGreaterThan(first.token().value());
    } finally {
      one.close();
    }
  }

  private static void awaitRow(String url, String row) throws Exception {
    String sql = "SELECT holder, token FROM incumbent_election";
    for (int i = 0; i < 600 && !Stores.query(url, sql).contains(row); i++) {
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(Stores.query(url, sql)).containsExactly(row);
  }

  private static Coordinator connect(String url) {
    return Coordinators.connect(
        url,
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(10)),
            "test",
            Optional.of(Duration.ofSeconds(5))));
  }

  @Test
  void printsTheStatementsThatItRuns() throws Exception {
    String byHand = emptyDatabase();
    List<String> printed = new JdbcProvider().schema(URI.create(byHand));
    Stores.execute(byHand, printed.toArray(String[]::new));
    String byItself = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(byItself);
        JdbcLeaseStore prepared = Stores.open(byHand)) {
      assertThat(store.clusterId()).isNotEqualTo(prepared.clusterId());
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "x"))).isTrue();
      assertThat(prepared.compareAndSet(ORDERS, 0, Stores.record(1, "x"))).isTrue();
    }
    assertThat(tables(byItself)).isEqualTo(tables(byHand)).hasSizeGreaterThan(7);
  }

  /** Every column and key of ours. */
  private static List<String> tables(String url) throws SQLException {
    List<String> found = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url)) {
      DatabaseMetaData data = connection.getMetaData();
      for (String name : List.of("incumbent_election", "incumbent_coordinator")) {
        String table = data.storesUpperCaseIdentifiers() ? name.toUpperCase(Locale.ROOT) : name;
        List<String> shown = List.of("COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE");
        add(found, data.getColumns(connection.getCatalog(), null, table, null), shown);
        add(
            found,
            data.getPrimaryKeys(connection.getCatalog(), null, table),
            List.of("TABLE_NAME", "COLUMN_NAME"));
      }
    }
    return found;
  }

  private static void add(List<String> found, ResultSet rows, List<String> columns)
      throws SQLException {
    try (rows) {
      while (rows.next()) {
        StringBuilder row = new StringBuilder();
        for (String column : columns) {
          row.append(rows.getString(column)).append(' ');
        }
        found.add(row.toString());
      }
    }
  }

  @Test
  final void listsByAnyPrefix() throws Exception {
    try (JdbcLeaseStore store = open(emptyDatabase(), Stores.PATIENT)) {
      Prefixes.check(store);
    }
  }

  @Test
  void fillsAPageDespiteRowsWithInvalidNames() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = open(url, new StoreTimeouts(Duration.ofSeconds(30)))) {
      var _ = store.clusterId();
      for (String name : List.of("a", "b", "c", "d")) {
        var stored = new StoredRecord(1, 0, "", Bytes.utf8(name));
        assertThat(store.compareAndSet(new ElectionName(name), 0, stored)).isTrue();
      }
      Stores.execute(url, "UPDATE incumbent_election SET election = ' b' WHERE election = 'b'");

      assertThat(store.list("", "", 2)).extracting(ElectionName::value).containsExactly("a", "c");
    }
  }
}
