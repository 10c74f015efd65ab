package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * What every framework's example guarantees, as processes on PostgreSQL.
 *
 * <p>An example reads {@code DATABASE_URL} and {@code PORT}, creates its tables, and writes each of
 * these in a transaction of its framework:
 *
 * <ul>
 *   <li>{@code heartbeat}: a service inserts a row about once a second;
 *   <li>{@code invoice}: a job inserts each second's instant as {@code period}, and catches up;
 *   <li>{@code payment}: {@code POST /orders/ID/payment} locks the order, and inserts its {@code
 *       order_id} unless that exists.
 * </ul>
 */
@Tag("frameworks")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FrameworkContract {
  /** Long enough for a shutdown that does not wait to close the pool. */
  private static final long SHUTDOWN_HOLD_MILLIS = 2_000;

  private final String example;
  private final String jarName;
  private final Map<String, Replica> replicas = new LinkedHashMap<>();
  private Path jar;
  private Path logs;
  private PostgresServer server;
  Database database;

  /**
   * Names the example.
   *
   * @param example the name of its logs, and by default its directory in {@code examples}
   * @param jarName its runnable jar, relative to its {@code target}
   */
  FrameworkContract(String example, String jarName) {
    this.example = example;
    this.jarName = jarName;
  }

  @BeforeAll
  @Timeout(3_600)
  void build() throws Exception {
    jar = buildExample().resolve(jarName);
  }

  /** Returns the build's output directory. */
  Path buildExample() throws Exception {
    return ExampleBuild.build(example);
  }

  @BeforeEach
  void startDatabase(TestInfo test) throws Exception {
    String name = test.getTestMethod().orElseThrow().getName();
    logs = ExampleBuild.TARGET.resolve(Path.of("logs", example, name));
    server = PostgresServer.begin(List.of("synchronous_commit=on"));
    database = new Database(server.url());
  }

  @AfterEach
  void stop() throws Exception {
    replicas.values().forEach(it -> it.process().destroyForcibly().onExit().join());
    replicas.clear();
    server.destroy();
  }

  @Test
  void rejectsThePausedServicesWrite() throws Exception {
    startTwoReplicas();
    PausedWrite write = pauseNextWrite("heartbeat", () -> {});
    database.awaitNewRow("heartbeat");

    assertThat(resume(write)).isEqualTo("aborted");

    Replica successor = otherThan(write.replica());
    successor.signal("TERM");
    successor.awaitExit();
    database.awaitNewRow("heartbeat"); // the paused replica leads again
  }

  @Test
  void rejectsThePausedJobsWrite() throws Exception {
    startTwoReplicas();
    PausedWrite write = pauseNextWrite("invoice", () -> {});
    database.awaitNewRow("invoice");

    assertThat(resume(write)).isEqualTo("aborted");
    assertEachInstantCommitsOnce();
  }

  @Test
  void rejectsThePausedLockHoldersWrite() throws Exception {
    startTwoReplicas();
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    PausedWrite write =
        pauseNextWrite("payment", () -> replicas.get("a").pay(7).thenAccept(confirmed::complete));
    otherThan(write.replica()).payWithRetries(7);

    assertThat(resume(write)).isEqualTo("aborted");
    assertThat(Await.answer(confirmed)).as("the paused replica confirms its payment").isFalse();
    assertThat(database.count("payment WHERE order_id = 7")).isOne();
  }

  @Test
  void commitsEachInstantOnceAcrossAKill() throws Exception {
    startTwoReplicas();
    Replica runner = pauseNextWrite("invoice", () -> {}).replica();
    runner.signal("KILL");
    runner.awaitExit();

    assertEachInstantCommitsOnce();
    // Otherwise a kill between the two commits would repeat the instant.
    assertThat(database.count("invoice i JOIN incumbent_job j ON i.xmin = j.xmin"))
        .as("invoices that were written in the transaction of their run's completion")
        .isPositive();
  }

  @Test
  void resumesAfterADatabaseRestart() throws Exception {
    startTwoReplicas();
    server.restart();

    database.awaitNewRow("heartbeat");
    assertEachInstantCommitsOnce();
    replicas.values().forEach(it -> it.payWithRetries(7));
    assertThat(database.count("payment WHERE order_id = 7")).isOne();
  }

  @Test
  void finishesItsWorkAndReleasesItsLeadershipsAtShutdown() throws Exception {
    Replica replica = start("a");
    String run;
    int logged;
    try (Hold invoices = database.hold("invoice");
        Hold payments = database.hold("payment")) {
      run = invoices.awaitWriter().awaitTransaction();
      CompletableFuture<Boolean> confirmed = replica.pay(7);
      payments.awaitWriter();
      logged = replica.log().length();
      replica.signal("TERM");

      Thread.sleep(SHUTDOWN_HOLD_MILLIS);
      payments.release();
      assertThat(Await.answer(confirmed)).as("the request in flight succeeds").isTrue();
      Thread.sleep(SHUTDOWN_HOLD_MILLIS);
    }

    assertThat(replica.awaitExit()).isIn(0, 143);
    assertThat(database.awaitOutcome(run)).isEqualTo("committed");
    assertThat(database.count("payment WHERE order_id = 7")).isOne();
    assertThat(replica.log().substring(logged)).doesNotContain("Exception", "ERROR");
    try (Incumbent observer = Incumbent.connect(server.url())) {
      Elections elections = observer.coordinator().elections();
      assertThat(
              Await.answer(elections.list("", "", 100, Freshness.LINEARIZABLE)).value().elections())
          .isNotEmpty()
          .allSatisfy(it -> assertThat(it.view().holder()).isEmpty());
    }
  }

  private void startTwoReplicas() throws Exception {
    start("a");
    start("b");
  }

  /** Returns when the lock, the service and the job all work. */
  Replica start(String name) throws Exception {
    Replica replica = Replica.start(name, jar, server.url(), logs);
    replicas.put(name, replica);
    replica.payWithRetries(1);
    database.awaitNewRow("heartbeat");
    database.awaitNewRow("invoice");
    return replica;
  }

  private Replica otherThan(Replica replica) {
    return replicas.values().stream().filter(it -> !it.equals(replica)).findAny().orElseThrow();
  }

  /** Stops the replica that next writes to the table, after it has sent the row. */
  private PausedWrite pauseNextWrite(String table, Runnable trigger) throws Exception {
    try (Hold hold = database.hold(table)) {
      trigger.run();
      Session writer = hold.awaitWriter();
      Replica replica = replicas.get(writer.replica());
      replica.signal("STOP");
      hold.release();
      return new PausedWrite(replica, writer.awaitTransaction());
    }
  }

  /** Returns the outcome of the write's transaction. */
  private String resume(PausedWrite write) throws Exception {
    write.replica().signal("CONT");
    return database.awaitOutcome(write.transaction());
  }

  /** Waits until the job has caught up. */
  private void assertEachInstantCommitsOnce() throws SQLException {
    String later = "invoice WHERE period::timestamptz > '%s'".formatted(Instant.now());
    Await.until("the job has caught up", () -> database.count(later) > 0);
    List<Long> seconds =
        database
            .query("SELECT extract(epoch FROM period::timestamptz)::bigint FROM invoice ORDER BY 1")
            .stream()
            .map(Long::valueOf)
            .toList();
    assertThat(seconds)
        .containsExactlyElementsOf(
            LongStream.rangeClosed(seconds.getFirst(), seconds.getLast()).boxed().toList());
  }

  private record PausedWrite(Replica replica, String transaction) {}
}
