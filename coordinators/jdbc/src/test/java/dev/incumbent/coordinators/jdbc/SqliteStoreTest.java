package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.UnavailableException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sqlite")
final class SqliteStoreTest extends StoreContract {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;

  @Override
  String emptyDatabase() {
    return "jdbc:sqlite:" + directory.resolve(UUID.randomUUID() + ".db");
  }

  @Test
  void writesAheadAndSyncsEachCommit() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url)) {
      assertThat(store.clusterId()).isNotEmpty();
      assertThat(Stores.query(url, "PRAGMA journal_mode")).isEqualTo(List.of("wal"));
    }
    JdbcAddress address = JdbcAddress.of(URI.create(url), Map.of());
    try (Connection connection = address.connect(Stores.PATIENT);
        Statement statement = connection.createStatement()) {
      int extra = 3;
      assertThat(statement.executeQuery("PRAGMA synchronous").getInt(1)).isEqualTo(extra);
    }
  }

  /** The driver's words in a race that {@link SqliteFileTest} meets only now and then. */
  @Test
  void recognizesAMissingTableWhileAnotherProcessCreatesOne() {
    String changed = "[SQLITE_SCHEMA] The database schema changed (%s)";
    SQLException missing =
        new SQLException(changed.formatted("no such table: incumbent_coordinator"), null, 17);
    SQLException other = new SQLException(changed.formatted("schema has changed"), null, 17);

    assertThat(SqlStates.isNoTableInSchema(missing)).isTrue();
    assertThat(SqlStates.isNoTableInSchema(other)).isFalse();
  }

  @Test
  void surelyWritesNothingWhileAnotherHoldsTheFileAndReadsOn() throws Exception {
    String url = emptyDatabase();
    StoreTimeouts hasty = new StoreTimeouts(Duration.ofMillis(200));
    try (JdbcLeaseStore store = Stores.open(url, hasty);
        Connection holder = DriverManager.getConnection(url);
        Statement statement = holder.createStatement()) {
      Stores.connect(store);
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      statement.execute("BEGIN IMMEDIATE");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 1, Stores.record(2, "second")))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("another process holds the file's lock");
      Stores.connect(store);
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "first"));
      statement.execute("ROLLBACK");
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "second"))).isTrue();
    }
  }

  /** SQLite waits for no writer there, but gives the switch to the log up at once. */
  @Test
  void waitsForTheWriterOfAFileThatHasNoLogYet() throws Exception {
    String url = emptyDatabase();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (JdbcLeaseStore store = Stores.open(url);
        Connection writer = DriverManager.getConnection(url);
        Statement statement = writer.createStatement()) {
      statement.execute("CREATE TABLE of_another_program (i INTEGER)");
      statement.execute("BEGIN IMMEDIATE");
      Future<String> id = thread.submit(store::clusterId);
      assertThatThrownBy(() -> id.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      statement.execute("COMMIT");
      assertThat(id.get(60, TimeUnit.SECONDS)).isNotEmpty();
    } finally {
      thread.shutdown();
    }
  }

  @Test
  void listsByPrefixInUtf16() throws Exception {
    String url = emptyDatabase();
    Stores.execute(url, "PRAGMA encoding = 'UTF-16le'", "CREATE TABLE other (id INT)");
    try (JdbcLeaseStore store = Stores.open(url)) {
      Prefixes.check(store, "a𝕏b", "a中");
    }
  }
}
