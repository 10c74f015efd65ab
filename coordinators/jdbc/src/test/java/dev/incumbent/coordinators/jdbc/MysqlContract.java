package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What is MySQL's and MariaDB's own, by either driver. */
abstract class MysqlContract extends StoreContract {
  private static final ElectionName ORDERS = new ElectionName("orders");

  abstract MysqlServer server();

  @Override
  final String emptyDatabase() throws Exception {
    String name = "e" + UUID.randomUUID().toString().replace('-', '_');
    Stores.execute(server().url(), "CREATE DATABASE " + name);
    return server().url().replace("/elections?", "/" + name + "?");
  }

  @Override
  final String rotate() throws Exception {
    String password = UUID.randomUUID().toString();
    Stores.execute(
        server().url(),
        "DROP USER IF EXISTS rotated",
        "CREATE USER rotated IDENTIFIED BY '" + password + "'",
        "GRANT ALL ON *.* TO rotated");
    return password;
  }

  @Test
  final void reportsAnUnknownOutcomeWhenAWritesReplyIsLost() throws Exception {
    LostReply.check(server(), new StoreTimeouts(Duration.ofSeconds(2)), "holder 2");
  }

  @Test
  final void s1_tellsAnotherServerAfterARestartAndChangesNothingForTheOneBefore() throws Exception {
    try (JdbcLeaseStore store = Stores.open(emptyDatabase())) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      Sighting before = store.sight(ORDERS);
      assertThat(before.server()).isPresent().isEqualTo(store.sight(ORDERS).server());
      server().restart();
      assertThatThrownBy(() -> store.sight(ORDERS)).isInstanceOf(UnavailableException.class);
      Sighting after = store.sight(ORDERS);
      assertThat(after.stored()).as("killed, and on disk").isEqualTo(before.stored());
      assertThat(after.server()).isPresent().isNotEqualTo(before.server());
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "x"), before.server())).isFalse();
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "x"), after.server())).isTrue();
    }
  }

  @Test
  final void leavesAServerThatIsReadOnlyByNow() throws Exception {
    try (JdbcLeaseStore store = Stores.open(emptyDatabase())) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      Stores.execute(server().url(), "SET GLOBAL read_only = 1");
      try {
        assertThatThrownBy(() -> store.read(ORDERS))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("has become read-only");
        assertThatThrownBy(() -> store.read(ORDERS))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("elections need the primary");
      } finally {
        Stores.execute(server().url(), "SET GLOBAL read_only = 0");
      }
      assertThat(store.read(ORDERS)).isPresent();
    }
  }

  @Test
  final void takesTheFirstServerThatLetsItselfBeUsed() throws Exception {
    String here = "127.0.0.1:" + server().port();
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url.replace(here, "127.0.0.1:1," + here))) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
    }
    try (JdbcLeaseStore store = Stores.open(url.replace(here, "127.0.0.1:1,127.0.0.1:2"))) {
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("none of its servers can be used")
          .hasMessageNotContaining("not-to-be-shown");
    }
  }

  @Test
  final void surelyWritesNothingWhileAnotherHoldsTheRowAndReadsOn() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url, new StoreTimeouts(Duration.ofSeconds(8)));
        Connection holder = DriverManager.getConnection(url);
        Statement statement = holder.createStatement()) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      holder.setAutoCommit(false);
      statement.execute("UPDATE incumbent_election SET token = 99");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
          .isInstanceOf(UnavailableException.class);
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
      holder.rollback();
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "second"))).isTrue();
    }
  }

  /** As a dump does without {@code --single-transaction}; at the default TTL of 5 s. */
  @Test
  final void namesALockOnItsTableAsTheCause() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore patient = Stores.open(url);
        JdbcLeaseStore store = Stores.open(url, new StoreTimeouts(Duration.ofMillis(1_250)));
        Connection dump = DriverManager.getConnection(url);
        Statement statement = dump.createStatement()) {
      assertThat(patient.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      statement.execute("LOCK TABLES incumbent_election READ, incumbent_coordinator READ");
      // On a busy machine the network timeout can come first.
      List<String> messages = new ArrayList<>();
      while (messages.size() < 20 && !messages.toString().contains("--single-transaction")) {
        messages.add(
            catchThrowable(() -> store.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
                .getMessage());
      }
      assertThat(messages).last().asString().contains("has locked the table incumbent_election");
    }
  }

  /** Whatever the server's defaults, and whatever people have in their URLs for their programs. */
  @Test
  final void showsNothingThatIsNotCommitted() throws Exception {
    String url = emptyDatabase() + "&useAffectedRows=true&rewriteBatchedStatements=true";
    Stores.execute(server().url(), "SET GLOBAL TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
    try (JdbcLeaseStore store = Stores.open(url);
        Connection writer = DriverManager.getConnection(url);
        Statement statement = writer.createStatement()) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      writer.setAutoCommit(false);
      statement.execute("UPDATE incumbent_election SET version = 7");
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
      writer.rollback();
    } finally {
      Stores.execute(server().url(), "SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }
  }

  @Test
  final void needsOnlyTheDocumentedPrivileges() throws Exception {
    String url = emptyDatabase();
    Stores.execute(url, new JdbcProvider().schema(URI.create(url)).toArray(String[]::new));
    String database = databaseOf(url);
    String clerk = "clerk" + database.substring(0, 9);
    Stores.execute(
        url,
        "CREATE USER " + clerk + " IDENTIFIED BY 'clerk'",
        "GRANT SELECT, INSERT, UPDATE ON incumbent_election TO " + clerk,
        "GRANT SELECT, INSERT ON incumbent_coordinator TO " + clerk);
    String restricted =
        url.replace("user=elector", "user=" + clerk).replace("not-to-be-shown", "clerk");
    try (JdbcLeaseStore store = Stores.open(restricted)) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "second"))).isTrue();
      Optional<String> server = store.sight(ORDERS).server();
      assertThat(server).isPresent();
      assertThat(store.list("", "", 10)).containsExactly(ORDERS);
    }
  }

  @Test
  final void reportsAWrongPasswordAndAReadOnlyUserAsFinal() throws Exception {
    String url = emptyDatabase();
    String database = databaseOf(url);
    String reader = "reader" + database.substring(0, 9);
    Stores.execute(
        url,
        "CREATE USER " + reader + " IDENTIFIED BY 'reader'",
        "GRANT SELECT ON " + database + ".* TO " + reader);
    String wrong = url.replace("user=elector", "user=" + reader);
    try (JdbcLeaseStore owner = Stores.open(url);
        JdbcLeaseStore stranger = Stores.open(wrong.replace("//", "//127.0.0.1:1,"));
        JdbcLeaseStore store = Stores.open(wrong.replace("not-to-be-shown", "reader"))) {
      assertThat(owner.read(ORDERS)).isEmpty();
      assertThatThrownBy(stranger::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("Access denied")
          .hasMessageNotContaining("not-to-be-shown");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, Stores.record(1, "first")))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("INSERT command denied");

      // A session keeps the database privileges that it had when it connected.
      Stores.execute(url, "GRANT INSERT ON " + database + ".* TO " + reader);
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
    }
  }

  @Test
  final void acceptsAPoolWithAnAddressACatalogAndSettingsOfItsOwn() throws Exception {
    String url = emptyDatabase();
    String address = "//address=(host=127.0.0.1)(port=" + server().port() + ")/?";
    String settings = "allowLoadLocalInfile=true&connectionCollation=utf8mb4_bin&";
    try (HikariDataSource pool = pool(url.replaceFirst("//.*\\?", address + settings))) {
      pool.setCatalog(databaseOf(url));
      try (JdbcLeaseStore store = open(pool)) {
        assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      }
    }
    assertThat(Stores.query(url, "SELECT version FROM incumbent_election")).containsExactly("1");
  }

  @Test
  final void rejectsAPoolWithoutADatabase() {
    try (HikariDataSource pool = pool(server().url().replace("/elections?", "/?"))) {
      assertThatThrownBy(() -> open(pool))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("selects no database");
    }
  }

  @Test
  final void discardsABorrowedConnectionThatUsesAnotherDatabase() throws Exception {
    try (HikariDataSource pool = pool(emptyDatabase())) {
      pool.setMaximumPoolSize(2);
      try (JdbcLeaseStore store = open(pool)) {
        assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
        try (Connection other = pool.getConnection();
            Statement statement = other.createStatement()) {
          statement.execute("USE nowhere");
        }
        // The second call needs the second connection.
        assertThatThrownBy(() -> store.calls.writing(_ -> store.read(ORDERS), "a test", true))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("uses the database 'nowhere'");
        assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
      }
    }
  }

  @Test
  final void recoversFromAFirstConnectionInADatabaseThatCannotHaveTheTables() throws Exception {
    try (HikariDataSource pool = pool(emptyDatabase());
        JdbcLeaseStore store = open(pool)) {
      try (Connection other = pool.getConnection();
          Statement statement = other.createStatement()) {
        statement.execute("USE information_schema");
      }
      assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(UnavailableException.class);

      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
    }
  }

  /** MariaDB's driver accepts only utf8mb4. */
  @Test
  final void rejectsOnlyFourByteNamesWithUtf8mb3() throws Exception {
    String url =
        emptyDatabase().replace("jdbc:mariadb:", "jdbc:mysql:").replace("=disable&", "=DISABLED&");
    ElectionName narrow = new ElectionName("bücher-€");
    ElectionName wide = new ElectionName("orders-😀");
    try (HikariDataSource pool = pool(url + "&connectionCollation=utf8_general_ci");
        JdbcLeaseStore store = open(pool)) {
      assertThat(store.compareAndSet(narrow, 0, Stores.record(1, "first"))).isTrue();
      assertThat(store.list("bü", "", 10)).containsExactly(narrow);
      assertThat(Await.answer(store.sightLater(wide)).stored()).isEmpty();
      assertThatThrownBy(() -> store.compareAndSet(wide, 0, Stores.record(1, "first")))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("four-byte character");
      StoredRecord held = new StoredRecord(2, 2, "😀", Stores.record(2, "second").body());
      assertThatThrownBy(
              () -> Await.answer(store.compareAndSetLater(narrow, 1, held, Optional.empty())))
          .hasMessageContaining("four-byte character");
    }
  }

  /** MariaDB's driver 3.5 would log an error as a warning. */
  @Test
  final void losesARaceToInsertWithoutAnError() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url);
        Connection loser = DriverManager.getConnection(url);
        PreparedStatement name = loser.prepareStatement(MysqlStoreDialect.MYSQL.nameCluster());
        PreparedStatement insert =
            loser.prepareStatement(MysqlStoreDialect.MYSQL.insert(Stores.PATIENT))) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      name.setString(1, "another");
      assertThat(name.executeUpdate()).isZero();
      List<Object> values = List.of(ORDERS.value(), 2, 2, "loser", "second", "");
      for (int i = 0; i < values.size(); i++) {
        insert.setObject(i + 1, values.get(i));
      }
      assertThat(insert.executeUpdate()).isZero();
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
    }
  }

  private static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    return pool;
  }

  private static JdbcLeaseStore open(HikariDataSource pool) {
    JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
    return new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities());
  }

  private static String databaseOf(String url) {
    return url.replaceFirst(".*/(\\w+)\\?.*", "$1");
  }

  /** As behind a proxy that sends some statements elsewhere. */
  @Test
  final void readsAndChangesNothingInASessionThatItDidNotOpen() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url);
        Connection elsewhere = DriverManager.getConnection(url);
        PreparedStatement read = elsewhere.prepareStatement(MysqlStoreDialect.MYSQL.read());
        Statement update = elsewhere.createStatement()) {
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      String server = store.sight(ORDERS).server().orElseThrow();
      read.setString(1, ORDERS.value());
      assertThat(Stores.rows(read.executeQuery()))
          .singleElement()
          .asString()
          .startsWith("null | 1");
      String condition =
          MysqlStoreDialect.MYSQL.update(Stores.PATIENT).replaceFirst(".* AND \\?", "");
      assertThat(
              update.executeUpdate(
                  "UPDATE incumbent_election SET version = 2 WHERE '" + server + "'" + condition))
          .isZero();
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
    }
  }
}
