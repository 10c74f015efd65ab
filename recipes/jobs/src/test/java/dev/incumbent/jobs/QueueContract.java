package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.QueuedRun.State;
import dev.incumbent.jobs.internal.JobLog;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** What must hold for queued jobs on every database. */
abstract class QueueContract extends JobsFixture {
  static final JobDefinition PAY = JobDefinition.onRequest("pay").backoff(Duration.ofMillis(1));
  static final TransactionalJobTask WRITE = (run, tx) -> write(tx, run.payload());
  static final Instant LATER = Instant.now().plus(Duration.ofDays(1));

  final CountDownLatch started = new CountDownLatch(1);
  final CountDownLatch resumes = new CountDownLatch(1);

  @AfterEach
  void resumeHandlers() {
    resumes.countDown();
  }

  /** A replica on the database's own clock. */
  Jobs worker(String name, UnaryOperator<Jobs.Builder> options) {
    return replica(name, database(), it -> options.apply(it.clock(JobTable.clockOf(dialect))));
  }

  Jobs worker(String name) {
    return worker(name, it -> it);
  }

  /** A replica whose rows run only through {@link JobTester}. */
  Jobs manual() {
    return worker("manual", it -> it.cronEnabled(false));
  }

  List<RunRecord> recorded(Jobs jobs) {
    List<RunRecord> runs = new CopyOnWriteArrayList<>();
    closeLater(
        jobs.observe(
            new JobListener() {
              @Override
              public void recorded(RunRecord run, Throwable error) {
                runs.add(run);
              }
            }));
    return runs;
  }

  List<String> keys() throws SQLException {
    return column("SELECT job_key FROM incumbent_queue WHERE aside >= 0 ORDER BY job_key");
  }

  void awaitEmpty() {
    Await.until("the queue is empty", () -> keys().isEmpty());
  }

  static QueuedRun awaitState(JobQueue queue, String key, State state) {
    Await.until(
        () -> key + " is " + state + ": " + queue.find("pay", key),
        () -> queue.find("pay", key).filter(it -> it.state() == state).isPresent());
    return queue.find("pay", key).orElseThrow();
  }

  @Test
  void q1_aCallCommitsAndRollsBackWithItsCallersTransaction() throws Exception {
    Jobs jobs = worker("a");
    jobs.handleTransactional(PAY, WRITE);
    try (Connection connection = jobs.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      JobQueue queue = jobs.queue().in(connection);
      queue.enqueue("pay", "undone");
      queue.enqueueOrReplace("pay", "k", "undone");
      queue.repeat("pay", "r", "* * * * * *", ZoneOffset.UTC);
      connection.rollback();
      queue.enqueue("pay", "kept");
      connection.commit();
    }

    awaitEmpty();
    assertThat(effects()).containsExactly("kept");
  }

  @Test
  void q4_rowsStartAlthoughEachPollOutlastsItsInterval() throws Exception {
    DataSource busy =
        new DelegatingDataSource(pool(url)) {
          @Override
          public Connection getConnection() throws SQLException {
            LockSupport.parkNanos(Duration.ofMillis(30).toNanos());
            return super.getConnection();
          }
        };
    Jobs jobs =
        replica("a", FencedDataSource.of(busy), it -> it.pollInterval(Duration.ofMillis(20)));
    jobs.queue().enqueue("pay", "slow");

    jobs.handleTransactional(PAY, WRITE);

    awaitEmpty();
    assertThat(effects()).containsExactly("slow");
  }

  /** The longer times outlast a turn, and a candidate's wait for a thread. */
  @ParameterizedTest
  @CsvSource({"50, 2500", "1500, 0"})
  void aBacklogAndAScheduledJobShareTheOnlyThread(int attemptMillis, int runMillis)
      throws Exception {
    Jobs jobs = worker("a", it -> it.maxConcurrentRuns(1));
    StringBuffer order = new StringBuffer();
    jobs.queue().enqueue("pay");
    jobs.handle(
        PAY,
        _ -> {
          order.append('(');
          jobs.queue().enqueue("pay");
          started.countDown();
          Thread.sleep(attemptMillis);
          order.append(')');
        });
    Await.until(started);

    jobs.schedule(
        JobDefinition.of("tick", "* * * * * *", ZoneOffset.UTC),
        _ -> {
          order.append('s');
          Thread.sleep(runMillis);
        });

    Await.until(order::toString, () -> order.toString().matches(".*s.*\\(\\).*s.*"));
    assertThat(order).doesNotContain("(s");
  }

  @Test
  void theToolsFindTheTableOnlyOnceItExists() throws Exception {
    QueueStore store = JobStore.of(database()).queue();
    assertThat(store.check()).isEmpty();
    assertThat(store.list()).isEmpty();

    JobQueue.of(database()).enqueue("pay");

    assertThat(store.check()).contains(List.of());
    assertThat(store.list()).hasSize(1);
  }

  @Test
  void q1_refusesACallThatWouldMissTheThreadsOpenTransaction() throws Exception {
    FencedDataSource database = database();
    JobQueue queue = JobQueue.of(database);
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> queue.enqueue("pay")).hasMessageContaining("queue.in(connection)");
    }
    assertThat(keys()).isEmpty();
  }

  @Test
  void q1_aHandlersOwnCallsJoinItsTransaction() throws Exception {
    Jobs jobs = manual();
    JobQueue queue = jobs.queue();
    jobs.handleTransactional(
        PAY,
        (run, _) -> {
          queue.enqueueOrReplace("mail", "attempt " + run.attempt());
          if (run.attempt() == 1) {
            throw new IllegalStateException("declined");
          }
        });
    queue.enqueue("pay");

    assertThatThrownBy(() -> JobTester.runQueued(jobs, "pay", LATER))
        .hasRootCauseMessage("declined");
    var _ = JobTester.runQueued(jobs, "pay", LATER);

    assertThat(keys()).containsExactly("attempt 2");
  }

  @Test
  void q2_threeReplicasCommitEachRowOnce() throws Exception {
    JobQueue queue = JobQueue.of(database());
    List<String> payloads = IntStream.range(100, 200).mapToObj(String::valueOf).toList();
    payloads.forEach(it -> queue.enqueue("pay", it));

    for (String name : List.of("a", "b", "c")) {
      worker(name).handleTransactional(PAY, WRITE);
    }

    awaitEmpty();
    assertThat(effects()).isEqualTo(payloads);
  }

  @Test
  void q2_retriesARolledBackAttemptWithTheSameIdempotencyKey() throws Exception {
    Jobs jobs = worker("a");
    Set<String> idempotencyKeys = ConcurrentHashMap.newKeySet();
    jobs.handleTransactional(
        PAY,
        (run, tx) -> {
          idempotencyKeys.add(run.idempotencyKey());
          write(tx, run.key() + run.attempt());
          if (run.attempt() < 3) {
            throw new IllegalStateException("declined");
          }
        });

    jobs.queue().enqueueOrReplace("pay", "k");

    awaitEmpty();
    assertThat(effects()).containsExactly("k3");
    assertThat(idempotencyKeys).hasSize(1);
  }

  @Test
  void q4_keepsAFailedRowUntilAnOperatorRetriesIt() throws Exception {
    Jobs jobs = worker("a");
    AtomicBoolean fails = new AtomicBoolean(true);
    jobs.handle(
        JobDefinition.onRequest("pay"),
        run -> {
          if (fails.get()) {
            throw new IllegalStateException("cannot parse " + run.payload());
          }
          write(jobs.dataSource(), run.payload());
        });
    jobs.queue().enqueueOrReplace("pay", "k", "card 4111 1111");

    QueuedRun failed = awaitState(jobs.queue(), "k", State.FAILED);
    QueueStore store = jobs.store().queue();
    assertThat(failed.detail()).contains("cannot parse [payload]");
    assertThat(store.failed("pay", 10)).containsExactly(failed).asString().doesNotContain("4111");
    assertThat(store.get("pay").failed()).isOne();

    fails.set(false);
    jobs.queue().enqueueOrReplace("pay", "k", "newer");
    Await.until(() -> keys().size() == 1 && effects().size() == 1);
    assertThat(store.retryFailed("pay")).isOne();
    awaitEmpty();
    assertThat(effects()).containsExactly("card 4111 1111", "newer");
  }

  @Test
  void q2_aCompletionThatASavepointUndoesIsNoSuccess() throws Exception {
    Jobs jobs = worker("a");
    jobs.handleWithOwnTransaction(
        PAY,
        run -> {
          try (Connection tx = jobs.dataSource().getConnection()) {
            tx.setAutoCommit(false);
            write(tx, run.attempt());
            Savepoint before = tx.setSavepoint();
            run.complete(tx);
            tx.rollback(before);
            tx.commit();
          }
        });

    jobs.queue().enqueueOrReplace("pay", "k");

    var _ = awaitState(jobs.queue(), "k", State.FAILED);
    assertThat(effects()).containsExactly("1");
  }

  @Test
  void theTesterStartsNothingAfterAFailure() throws Exception {
    Jobs jobs = manual();
    List<String> attempts = new CopyOnWriteArrayList<>();
    jobs.handleTransactional(
        PAY,
        (run, _) -> {
          attempts.add(run.key());
          throw new IllegalStateException("declined");
        });
    jobs.queue().enqueueOrReplace("pay", "a");
    jobs.queue().enqueueOrReplace("pay", "b");

    assertThatThrownBy(() -> JobTester.runQueued(jobs, "pay", LATER))
        .hasRootCauseMessage("declined");

    Await.answer(jobs.drain());
    assertThat(attempts).containsExactly("a");
  }

  @Test
  void anErrorShowsNoPayloadOfItsBatch() throws Exception {
    Jobs jobs = worker("a");
    jobs.queue().enqueueOrReplace("pay", "good", "harmless");
    jobs.queue().enqueueOrReplace("pay", "bad", "card 4111, password=x, " + "long ".repeat(200));
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(JobLog.LOG.getName());
    // Not a filter, of which a logger has one: the classes of this contract run side by side.
    StreamHandler recorder =
        new StreamHandler() {
          @Override
          public void publish(LogRecord record) {
            lines.add(new SimpleFormatter().format(record));
          }
        };
    log.addHandler(recorder);
    closeLater(() -> log.removeHandler(recorder));

    jobs.handleBatches(
        PAY.maxAttempts(1),
        2,
        (runs, _) -> {
          for (JobRun run : runs) {
            if (run.key().equals("bad")) {
              throw new IllegalStateException("cannot parse " + run.payload(), new Exception());
            }
          }
        });

    assertThat(awaitState(jobs.queue(), "bad", State.FAILED).detail()).contains("parse [payload]");
    Await.answer(jobs.drain());
    assertThat(lines)
        .anyMatch(it -> it.contains("2 rows run singly"))
        .noneMatch(it -> it.contains("card 4"));
  }

  @Test
  void replacesAWaitingRowAndComparesKeysExactly() throws Exception {
    Jobs jobs = manual();
    jobs.handleTransactional(PAY, WRITE);
    JobQueue queue = jobs.queue();
    List<String> keys = List.of("k", "K", "k ", "-", "'; --", "😀".repeat(200));
    keys.forEach(it -> queue.enqueueOrReplace("pay", it, "old"));
    queue.enqueueOrReplace("pay", "k", "new", LATER);

    assertThat(JobTester.runQueued(jobs, "pay", LATER.minusSeconds(1))).hasSize(keys.size() - 1);
    assertThat(keys()).containsExactly("k");
    assertThat(JobTester.runQueued(jobs, "pay", LATER)).hasSize(1);
    assertThat(effects()).containsOnlyOnce("new");
  }

  @Test
  void storesTheLargestPayloadAndRefusesWhatItCannotStore() {
    JobQueue queue = JobQueue.of(database());
    String largest = "😀".repeat(16 * 1024);

    assertThat(queue.find("pay", queue.enqueue("pay", largest)).orElseThrow().payload())
        .isEqualTo(largest);
    for (String payload : List.of(largest + "x", "secret\0", "secret\ud83d")) {
      assertThatThrownBy(() -> queue.enqueue("pay", payload))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining("secret");
    }
    for (String key : List.of("", "k".repeat(201))) {
      assertThatThrownBy(() -> queue.cancel("pay", key))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void q2_runsEachInstantOfAScheduleUntilItsHandlerCancelsIt() throws Exception {
    Jobs jobs = manual();
    JobQueue queue = jobs.queue();
    jobs.handleTransactional(
        PAY,
        (run, tx) -> {
          write(tx, run.scheduledFor());
          if (run.scheduledFor().equals(Instant.parse("2102-01-01T00:00:00Z"))) {
            queue.cancel("pay", run.key());
          }
        });
    queue.repeat("pay", "tenant", "0 0 0 1 1 *", ZoneOffset.UTC);
    long first = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();
    execute(
        "UPDATE incumbent_queue SET due = "
            + first
            + ", scheduled_for = "
            + first
            + " WHERE aside = 0");
    queue.repeat("pay", "tenant", "0 0 0 1 1 *", ZoneOffset.UTC);
    assertThatThrownBy(() -> queue.enqueueOrReplace("pay", "tenant"))
        .hasMessageContaining("repeats");

    var _ = JobTester.runQueued(jobs, "pay", Instant.parse("2110-01-01T00:00:00Z"));

    assertThat(effects())
        .containsExactly("2100-01-01T00:00:00Z", "2101-01-01T00:00:00Z", "2102-01-01T00:00:00Z");
    assertThat(keys()).isEmpty();
  }

  @Test
  void q4_aScheduleCatchesUpAndKeepsItsFailedRuns() throws Exception {
    Jobs jobs = worker("a");
    jobs.queue().repeat("pay", "tenant", "0 0 0 1 1 *", ZoneOffset.UTC);
    execute(
        "UPDATE incumbent_queue SET due = 0, scheduled_for = 0, schedule_since = 1 WHERE aside = 0");

    jobs.handleTransactional(
        PAY.catchUp(2).maxAttempts(1),
        (_, _) -> {
          throw new IllegalStateException("declined");
        });

    QueueStore store = jobs.store().queue();
    Await.until(() -> store.get("pay").failed() == 2);
    int year = Instant.now().atZone(ZoneOffset.UTC).getYear();
    assertThat(store.failed("pay", 10))
        .extracting(it -> it.scheduledFor().atZone(ZoneOffset.UTC).getYear())
        .containsExactlyInAnyOrder(year - 1, year);
    assertThat(store.cancelFailed("pay", "tenant")).isEqualTo(2);
    assertThat(awaitState(jobs.queue(), "tenant", State.WAITING).scheduledFor()).isInTheFuture();
  }

  @Test
  void q2_cancelAlsoDeletesTheKeysFailedRuns() throws Exception {
    Jobs jobs = worker("a");
    JobQueue queue = jobs.queue();
    jobs.handleTransactional(
        PAY.maxAttempts(1),
        (_, _) -> {
          throw new IllegalStateException("declined");
        });
    for (String key : List.of("by caller", "by operator")) {
      queue.enqueueOrReplace("pay", key, "old");
      var _ = awaitState(queue, key, State.FAILED);
      queue.enqueueOrReplace("pay", key, "new", LATER);
    }
    QueueStore store = jobs.store().queue();
    assertThat(store.pause("pay")).isTrue();
    assertThat(store.runNow("pay", "by operator")).as("the newer run keeps its time").isOne();

    assertThat(queue.cancel("pay", "by caller")).isTrue();
    assertThat(store.cancel("pay", "by operator")).isEqualTo(2);

    assertThat(keys()).isEmpty();
  }

  @Test
  void q4_showsANameWithoutAHandlerAndHoldsAPausedOne() throws Exception {
    Jobs jobs = worker("a");
    jobs.queue().enqueue("pay", "paid");
    QueueStore store = jobs.store().queue();
    assertThat(store.list()).extracting(QueueInfo::name).containsExactly("pay");
    assertThat(store.get("pay").due()).isOne();
    assertThat(store.pause("pay")).isTrue();

    jobs.handleTransactional(PAY, WRITE);
    assertThat(JobTester.runQueued(jobs, "pay", LATER)).isEmpty();
    assertThatThrownBy(() -> store.remove("pay")).hasMessageContaining("still has rows");

    assertThat(store.resume("pay")).isTrue();
    awaitEmpty();
    assertThat(effects()).containsExactly("paid");
  }

  @Test
  void q3_rescuesTheRowsOfADeadSlotByTheRuleForRepeating() throws Exception {
    Jobs jobs = worker("a");
    jobs.queue().enqueueOrReplace("pay", "k", "repeated");
    jobs.queue().enqueueOrReplace("mail", "m", "not repeated");
    execute(
        "UPDATE incumbent_queue SET slot = 'old/queue/member/7', token = 1, claim = 5, due = NULL");

    jobs.handleTransactional(PAY, WRITE);
    jobs.handle(JobDefinition.onRequest("mail"), run -> write(jobs.dataSource(), run.payload()));

    Await.until(() -> keys().size() == 1 && jobs.store().queue().get("mail").failed() == 1);
    assertThat(effects()).containsExactly("repeated");
    assertThat(jobs.queue().find("mail", "m").orElseThrow().state()).isEqualTo(State.UNKNOWN);
  }

  @Test
  void q3_aTimeoutEndsOnlyThatAttemptAndRejectsItsTask() throws Exception {
    Jobs jobs = worker("a");
    CompletableFuture<Runnable> late = new CompletableFuture<>();
    CompletableFuture<Exception> rejection = new CompletableFuture<>();
    jobs.handleTransactional(
        PAY.timeout(Duration.ofSeconds(2)),
        (run, tx) -> {
          if (run.attempt() == 1) {
            late.complete(
                Lineage.capture().bindScheduled(() -> rejection.complete(tryWrite(jobs)), false));
            resumes.await();
          }
          write(tx, "attempt " + run.attempt());
        });

    jobs.queue().enqueue("pay");
    awaitEmpty();
    late.join().run();

    assertThat(rejection.join()).isInstanceOf(IncumbentException.class);
    assertThat(effects()).containsExactly("attempt 2");
    assertThat(column("SELECT token FROM incumbent_fence WHERE scope = 'queue/member/1'"))
        .containsExactly("1");
  }

  static Exception tryWrite(Jobs jobs) {
    try {
      write(jobs.dataSource(), "task");
      return null;
    } catch (SQLException | RuntimeException e) {
      return e;
    }
  }

  @Test
  void runsTheRowsOfABatchSinglyAfterItRollsBack() throws Exception {
    Jobs jobs = worker("a");
    for (String payload : List.of("1", "2", "bad", "4")) {
      jobs.queue().enqueueOrReplace("pay", payload, payload);
    }
    List<Integer> sizes = new CopyOnWriteArrayList<>();

    jobs.handleBatches(
        PAY.maxAttempts(1),
        10,
        (runs, tx) -> {
          sizes.add(runs.size());
          for (JobRun run : runs) {
            write(tx, Integer.parseInt(run.payload()));
          }
        });

    Await.until(() -> keys().size() == 1 && jobs.store().queue().get("pay").failed() == 1);
    assertThat(sizes).containsExactly(4, 1, 1, 1, 1);
    assertThat(effects()).containsExactly("1", "2", "4");
  }

  @Test
  void aShutdownInterruptsAnAttemptAndAnotherReplicaRepeatsIt() throws Exception {
    Jobs first = worker("a", it -> it.shutdownTimeout(Duration.ZERO));
    TransactionalJobTask task =
        (run, tx) -> {
          write(tx, run.attempt());
          if (run.attempt() == 1) {
            started.countDown();
            resumes.await();
          }
        };
    first.handleTransactional(PAY, task);
    first.queue().enqueueOrReplace("pay", "k");
    Await.until(started);

    first.close();

    assertThat(first.queue().find("pay", "k").orElseThrow().state()).isEqualTo(State.WAITING);
    worker("b").handleTransactional(PAY, task);
    awaitEmpty();
    assertThat(effects()).containsExactly("2");
  }

  @Test
  void j9_aQueuedJobBelongsToOneApplication() {
    worker("a", it -> it.application("shop")).handleTransactional(PAY, WRITE);

    assertThatThrownBy(
            () -> worker("b", it -> it.application("blog")).handleTransactional(PAY, WRITE))
        .hasMessageContaining("belongs to application 'shop'");
    Jobs renamed = worker("c", it -> it.application("store").takesOverFrom("shop"));
    renamed.handleTransactional(PAY, WRITE);
    assertThat(renamed.store().queue().get("pay").application()).isEqualTo("store");
  }

  @Test
  void anApplicationWithoutAQueueGetsNoTable() {
    Jobs jobs = worker("a");
    jobs.schedule(DAILY, _ -> {});

    assertThat(jobs.store().queue().list()).isEmpty();
    assertThatThrownBy(this::keys).isInstanceOf(SQLException.class);
  }
}
