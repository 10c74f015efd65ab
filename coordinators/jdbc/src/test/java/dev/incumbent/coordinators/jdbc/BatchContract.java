package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Batches on a real database, with the two connections of a data source. A test holds up one call,
 * so that the calls which it makes meanwhile form the next batch.
 */
@Timeout(180)
abstract class BatchContract {
  static final Duration PATIENT = Duration.ofMinutes(2);
  static final String UPDATES = "UPDATE incumbent_election";
  static final String INSERTS = " INTO incumbent_election";
  static final String READS = "LEFT JOIN incumbent_election";
  private static final ElectionName ABSENT = new ElectionName("absent");

  String url;
  TappedDatabase database;
  JdbcLeaseStore store;

  abstract StoreServer server();

  @BeforeEach
  void createDatabase() throws SQLException {
    String name = "b" + UUID.randomUUID().toString().replace('-', '_');
    Stores.execute(server().url(), "CREATE DATABASE " + name);
    url = server().url().replaceFirst("/\\w+\\?", "/" + name + "?");
    connect(url, PATIENT);
  }

  @AfterEach
  void close() {
    store.close();
  }

  void connect(String to, Duration callTimeout) {
    if (store != null) {
      store.close();
    }
    database = new TappedDatabase(to);
    store = database.open(callTimeout);
    Await.until(() -> {
      Stores.connect(store);
      return !store.sightLater(ABSENT).toCompletableFuture().handle((_, e) -> e != null).join();
    });
  }

  String through(int port) {
    return url.replace(":" + server().port() + "/", ":" + port + "/");
  }

  static ElectionName name(int row) {
    return new ElectionName("e" + row);
  }

  CompletableFuture<Boolean> write(int row, long ifVersion, long version) {
    return write(name(row), ifVersion, Stores.record(version, "body " + row), Optional.empty());
  }

  CompletableFuture<Boolean> write(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return store.compareAndSetLater(election, ifVersion, next, server).toCompletableFuture();
  }

  static <T> List<T> each(int rows, IntFunction<T> call) {
    return IntStream.range(0, rows).mapToObj(call).toList();
  }

  static <T> List<T> answers(List<CompletableFuture<T>> calls) {
    return calls.stream().map(CompletableFuture::join).toList();
  }

  void create(int rows) {
    assertThat(answers(each(rows, row -> write(row, 0, 1)))).containsOnly(true);
  }

  /** Makes the calls while an update of a row of its own is held up. */
  <T> T asOneBatch(Supplier<T> calls) throws InterruptedException {
    ElectionName first = new ElectionName("first " + UUID.randomUUID());
    assertThat(write(first, 0, Stores.record(1, ""), Optional.empty()).join()).isTrue();
    return behind(() -> write(first, 1, Stores.record(-1, ""), Optional.empty()), calls);
  }

  <T> T behind(Runnable first, Supplier<T> calls) throws InterruptedException {
    TappedDatabase.Hold hold = database.hold(first);
    try (hold) {
      return calls.get();
    }
  }

  int rowsAt(long version) throws SQLException {
    return Stores.query(url, "SELECT 1 FROM incumbent_election WHERE version = " + version).size();
  }

  Connection transaction(String sql) throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
    return connection;
  }

  @Test
  void sendsAtMost256RowsInOneStatement() throws Exception {
    int rows = 2 * GroupCommit.MAX_ROWS + 1;
    assertThat(answers(behind(() -> write(-1, 0, 1), () -> each(rows, row -> write(row, 0, 1)))))
        .containsOnly(true);
    assertThat(database.count(INSERTS)).isEqualTo(1 + 3);

    assertThat(answers(asOneBatch(() -> each(rows, row -> write(row, 1, 2))))).containsOnly(true);
    assertThat(database.count(UPDATES)).isEqualTo(1 + 3);

    List<Sighting> read = answers(readTogether(rows + 1));
    assertThat(database.count(READS)).isEqualTo(1 + 3);
    for (int row = 0; row < rows; row++) {
      assertThat(read.get(row).stored()).contains(Stores.record(2, "body " + row));
    }
    assertThat(read.get(rows).stored()).isEmpty();
    assertThat(read).extracting(Sighting::server).containsOnly(store.sight(ABSENT).server());
  }

  private List<CompletableFuture<Sighting>> readTogether(int rows) throws InterruptedException {
    return behind(
        () -> store.sightLater(ABSENT),
        () -> each(rows, row -> store.sightLater(name(row)).toCompletableFuture()));
  }

  @Test
  void keepsTheConditionsOfEachRow() throws Exception {
    create(4);
    Optional<String> here = store.sight(ABSENT).server();
    Optional<String> elsewhere = Optional.of("another");
    StoredRecord next = Stores.record(2, "next");
    Supplier<List<CompletableFuture<Boolean>>> updates =
        () ->
            List.of(
                write(name(3), 1, next, here),
                write(name(2), 1, next, elsewhere),
                write(1, 7, 2),
                write(9, 1, 2),
                write(0, 1, 2),
                write(0, 1, 3));
    assertThat(answers(asOneBatch(updates)))
        .containsExactly(true, false, false, false, true, false);
    assertThat(rowsAt(2)).isEqualTo(2);

    Supplier<List<CompletableFuture<Boolean>>> inserts =
        () -> List.of(write(name(6), 0, next, here), write(name(5), 0, next, elsewhere));
    assertThat(answers(behind(() -> write(-1, 0, 1), inserts))).containsExactly(true, false);
    assertThat(answers(behind(() -> write(-2, 0, 1), () -> each(5, row -> write(row, 0, 4)))))
        .containsExactly(false, false, false, false, true);
    assertThat(rowsAt(4)).isEqualTo(1);
  }

  @Test
  void keepsNamesAndBytesApartInOneBatch() throws Exception {
    List<String> names =
        List.of("a", "A", "NULL", "{a,b}", "\"", "\\", "'; --", "?", "é", "𝕏 y", "x".repeat(255));
    byte[] body = new byte[4_096];
    new Random(1).nextBytes(body);
    for (long version : List.of(1L, 2L)) {
      IntFunction<StoredRecord> record =
          at -> new StoredRecord(version, at, names.get(at), Bytes.copyOf(body, 0, at * 400));
      IntFunction<CompletableFuture<Boolean>> call =
          at ->
              write(
                  new ElectionName(names.get(at)), version - 1, record.apply(at), Optional.empty());
      assertThat(
              answers(behind(() -> write(0, version - 1, version), () -> each(names.size(), call))))
          .containsOnly(true);
      assertThat(database.count(version == 1 ? INSERTS : UPDATES)).isEqualTo(2);
      IntFunction<CompletableFuture<Sighting>> read =
          at -> store.sightLater(new ElectionName(names.get(at))).toCompletableFuture();
      assertThat(answers(behind(() -> store.sightLater(ABSENT), () -> each(names.size(), read))))
          .extracting(it -> it.stored().orElseThrow())
          .isEqualTo(each(names.size(), record));
    }
  }

  @Test
  void limitsTheBytesOfAStatementAndOfAReply() throws Exception {
    create(20);
    StoredRecord large = new StoredRecord(2, 2, "", Bytes.copyOf(new byte[400_000]));
    assertThat(
            answers(asOneBatch(() -> each(5, at -> write(name(at), 1, large, Optional.empty())))))
        .containsOnly(true);
    assertThat(database.count(UPDATES)).isEqualTo(1 + 3);

    List<Sighting> read = answers(readTogether(20));
    assertThat(database.count(READS)).as("each large body is read singly").isEqualTo(2 + 5);
    assertThat(read.subList(0, 5)).allMatch(it -> it.stored().equals(Optional.of(large)));
    assertThat(read.get(5).stored()).contains(Stores.record(1, "body 5"));
  }

  @Test
  void lockedRowBlocksNoBatch() throws Exception {
    create(10);
    List<CompletableFuture<Boolean>> writes;
    try (Connection other =
        transaction("UPDATE incumbent_election SET token = 99 WHERE election = 'e0'")) {
      writes = asOneBatch(() -> each(10, row -> write(row, 1, 2)));
      assertThat(answers(writes.subList(1, 10))).containsOnly(true);
      Await.until("the locked row is sent singly", () -> database.count(UPDATES) == 3);
      assertThat(write(1, 2, 3).join()).isTrue();
      assertThat(writes.getFirst()).isNotDone();
      other.rollback();
    }
    assertThat(writes.getFirst().join()).isTrue();
  }

  /** The last write would otherwise get its lock timeout only after its caller has left. */
  @Test
  void l8_writeThatWaitedBehindALockedRowIsNotSent() throws Exception {
    create(3);
    connect(url, Duration.ofSeconds(8));
    try (Connection other = transaction("UPDATE incumbent_election SET token = 99")) {
      List<CompletableFuture<Boolean>> writes = each(3, row -> write(row, 1, 2));

      assertThatThrownBy(writes.getFirst()::join).hasCauseInstanceOf(UnavailableException.class);
      assertThatThrownBy(writes.get(2)::join)
          .hasCauseInstanceOf(UnavailableException.class)
          .hasMessageContaining("behind locked rows");
      other.rollback();
    }
    assertThat(answers(each(3, row -> write(row, 1, 2)))).containsOnly(true);
  }

  @Test
  void l8_writeBehindAnotherClientsWaitForTheRowHasAKnownOutcome() throws Exception {
    create(1);
    connect(url, Duration.ofSeconds(8));
    TappedDatabase rivals = new TappedDatabase(url);
    try (JdbcLeaseStore rival = rivals.open(Duration.ofSeconds(8));
        Connection other = transaction("UPDATE incumbent_election SET token = 99")) {
      Stores.connect(rival);
      var first = rival.compareAndSetLater(name(0), 1, Stores.record(3, ""), Optional.empty());
      Await.until(
          "the rival's write is sent singly",
          () ->
              rivals.count(UPDATES + " SET version = ?") == 1
                  || first.toCompletableFuture().isDone());

      assertThatThrownBy(write(0, 1, 2)::join).hasCauseInstanceOf(UnavailableException.class);
      other.rollback();
    }
  }

  @Test
  void uncommittedInsertBlocksNoUpdate() throws Exception {
    create(1);
    try (Connection other =
        transaction("INSERT INTO incumbent_election VALUES ('e1', 7, 7, '', '')")) {
      CompletableFuture<Boolean> insert = write(1, 0, 1);
      assertThat(write(0, 1, 2).join()).isTrue();
      assertThat(write(0, 2, 3).join()).isTrue();
      assertThat(insert).isNotDone();
      other.commit();
      assertThat(insert.join()).isFalse();
    }
  }

  @Test
  void readsDelayNoUpdate() throws Exception {
    create(1);
    Thread listing = new Thread(() -> store.list("", "", 1));
    TappedDatabase.Hold hold = database.hold(() -> store.sightLater(ABSENT));
    try (hold) {
      listing.start();
      Await.until(() -> listing.getState() == Thread.State.TIMED_WAITING);
      assertThat(write(0, 1, 2).join()).isTrue();
      assertThat(database.count("ORDER BY election")).as("the list still waits").isZero();
    }
    listing.join();
  }

  @Test
  void lostReplyIsUnknownForEveryRowAndIsNeverResent() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server().port())) {
      connect(through(proxy.port()), PATIENT);
      create(10);
      proxy.swallowRepliesTo("holder 2");
      List<CompletableFuture<Boolean>> writes = asOneBatch(() -> each(10, row -> write(row, 1, 2)));
      Await.until("the batch is committed", () -> rowsAt(2) == 10);
      proxy.reset();
      proxy.mend();
      for (CompletableFuture<Boolean> write : writes) {
        assertThatThrownBy(write::join)
            .hasCauseInstanceOf(OutcomeUnknownException.class)
            .hasMessageContaining("a batch of 10 elections is unknown");
      }
      assertThat(write(0, 2, 3).join()).isTrue();
      assertThat(database.count(UPDATES)).isEqualTo(3);
    }
  }

  @Test
  void sendsTheRowsOfARejectedBatchSingly() throws Exception {
    create(5);
    Stores.execute(url, "ALTER TABLE incumbent_election ADD CHECK (version <> 13)");
    List<CompletableFuture<Boolean>> writes =
        asOneBatch(() -> each(5, row -> write(row, 1, row == 0 ? 13 : 2)));
    assertThatThrownBy(writes.getFirst()::join).hasMessageContaining("election 'e0'");
    assertThat(answers(writes.subList(1, 5))).containsOnly(true);
    assertThat(database.count(UPDATES)).isEqualTo(2 + 5);
  }

  @Test
  void changesNoRowOnceTheClusterIdHasChanged() throws Exception {
    create(3);
    Stores.execute(url, "UPDATE incumbent_coordinator SET cluster_id = 'other'");
    List<CompletableFuture<?>> calls = new ArrayList<>();
    calls.addAll(each(3, row -> write(row, 1, 2)));
    calls.addAll(each(3, row -> write(row + 3, 0, 2)));
    calls.add(store.sightLater(name(0)).toCompletableFuture());
    for (CompletableFuture<?> call : calls) {
      assertThatThrownBy(call::join).hasCauseInstanceOf(LeadershipLostException.class);
    }
    assertThat(rowsAt(2)).isZero();
  }

  @Test
  void failsTheQueuedCallsWhenItIsClosed() throws Exception {
    create(2);
    TappedDatabase.Hold hold = database.hold(() -> write(0, 1, 2));
    try (hold) {
      CompletableFuture<Boolean> queued = write(1, 1, 2);
      store.close();
      assertThatThrownBy(queued::join).hasCauseInstanceOf(UnavailableException.class);
    }
    assertThat(rowsAt(2)).isZero();
  }
}
