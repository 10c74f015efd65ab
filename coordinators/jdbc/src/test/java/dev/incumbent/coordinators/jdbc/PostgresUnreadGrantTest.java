package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.PlainRecords;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which rows an unread grant replaces, alone and in a batch. */
@Tag("postgresql")
final class PostgresUnreadGrantTest {
  private static final WriteHints UNREAD = new WriteHints(true, Optional.empty(), true);
  private static final long GRANTED_VERSION = 77;

  private static PostgresServer server;

  private TappedDatabase database;
  private JdbcLeaseStore store;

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

  @BeforeEach
  void connect() throws SQLException {
    database = new TappedDatabase(server.url());
    store = database.open(Duration.ofMinutes(2));
    Stores.connect(store);
    Stores.execute(server.url(), "TRUNCATE incumbent_election");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void create(String name, long version, long token) {
    StoredRecord record = new StoredRecord(version, token, "", Bytes.EMPTY);
    assertThat(store.compareAndSet(new ElectionName(name), 0, record)).isTrue();
  }

  private CompletableFuture<Boolean> grant(String name, long token) {
    return insert(name, token, Optional.empty(), UNREAD);
  }

  private CompletableFuture<Boolean> insert(
      String name, long token, Optional<String> on, WriteHints hints) {
    StoredRecord next = new StoredRecord(GRANTED_VERSION, token, "a#lock", Bytes.utf8("granted"));
    return store
        .enqueue(new StoreAction.CompareAndSet(0, new ElectionName(name), 0, next, on, hints))
        .toCompletableFuture();
  }

  private List<Boolean> send(boolean isBatch, List<Supplier<CompletableFuture<Boolean>>> writes)
      throws InterruptedException {
    if (!isBatch) {
      return writes.stream().map(it -> it.get().join()).toList();
    }
    List<CompletableFuture<Boolean>> sent;
    try (var _ = database.hold(() -> insert("first", 1, Optional.empty(), WriteHints.NONE))) {
      sent = writes.stream().map(Supplier::get).toList();
    }
    List<Boolean> results = BatchContract.answers(sent);
    assertThat(database.count("unnest")).isOne();
    return results;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s1_replacesOnlyAMissingRowOrAMarkedOneWithASmallerToken(boolean isBatch) throws Exception {
    long largest = FencingToken.MAX_VALUE;
    List.of("smaller", "equal", "larger", "read", "elsewhere")
        .forEach(name -> create(name, PlainRecords.marker(7), 7));
    create("largest", PlainRecords.marker(largest - 1), largest - 1);
    create("written since", PlainRecords.marker(7) + 1, 7);
    create("another's marker", PlainRecords.marker(6), 7);

    List<Boolean> results =
        send(
            isBatch,
            List.of(
                () -> grant("missing", 8),
                () -> grant("smaller", 8),
                () -> grant("largest", largest),
                () -> grant("equal", 7),
                () -> grant("larger", 6),
                () -> grant("written since", 8),
                () -> grant("another's marker", 8),
                () -> insert("read", 8, Optional.empty(), WriteHints.NONE),
                () -> insert("elsewhere", 8, Optional.of("another server"), UNREAD)));

    assertThat(results).containsExactly(true, true, true, false, false, false, false, false, false);
    assertThat(store.read(new ElectionName("smaller")))
        .contains(new StoredRecord(GRANTED_VERSION, 8, "a#lock", Bytes.utf8("granted")));
    // A miss that locked its row would have to wait for a commit.
    String untouched = "SELECT 1 FROM incumbent_election WHERE holder = '' AND xmax = 0";
    assertThat(Stores.query(server.url(), untouched)).hasSize(6);
  }

  /** The snapshot shows a row that may be replaced, so only the conflict clause can reject. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s2_losesToAWriteThatCommitsWhileItWaits(boolean isMarkedAgain) throws Exception {
    create("key", PlainRecords.marker(7), 7);
    String rival =
        "UPDATE incumbent_election SET version = %s, token = %s"
            .formatted(isMarkedAgain ? PlainRecords.marker(9) : 5, isMarkedAgain ? 9 : 8);

    assertThat(race(rival, () -> grant("key", 9))).isFalse();
  }

  /** Its index starts at 1, so a reader would take it for a rollback. */
  @Test
  void anOrdinaryInsertLosesToAMarkedRowThatCommitsWhileItWaits() throws Exception {
    String rival =
        "INSERT INTO incumbent_election VALUES ('key', %s, 7, '', '')"
            .formatted(PlainRecords.marker(7));

    assertThat(race(rival, () -> insert("key", 9, Optional.empty(), WriteHints.NONE))).isFalse();
  }

  private boolean race(String rival, Supplier<CompletableFuture<Boolean>> write) throws Exception {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute(rival);
      CompletableFuture<Boolean> result = write.get();
      Await.until(
          () -> !Stores.query(server.url(), "SELECT 1 FROM pg_locks WHERE NOT granted").isEmpty());
      connection.commit();
      return result.join();
    }
  }
}
