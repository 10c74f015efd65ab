package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.QueuedRun.State;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The rules for databases with row locks, on which callers and attempts run side by side. */
abstract class ConcurrentQueueContract extends QueueContract {
  TransactionalJobTask waitingIn(String payload) {
    return (run, tx) -> {
      write(tx, run.payload());
      if (run.payload().equals(payload) && run.attempt() == 1) {
        started.countDown();
        resumes.await();
      }
    };
  }

  @Test
  void q2_aCancelledAttemptCannotCommit() throws Exception {
    Jobs jobs = worker("a", it -> it.pollInterval(Duration.ofMinutes(1)));
    List<RunRecord> recorded = recorded(jobs);
    jobs.queue().enqueueOrReplace("pay", "k", "cancelled");
    jobs.handleTransactional(PAY, waitingIn("cancelled"));
    Await.until(started);

    assertThat(jobs.queue().cancel("pay", "k")).isTrue();
    assertThat(jobs.queue().cancel("pay", "k")).isFalse();
    jobs.queue().enqueueOrReplace("pay", "k", "again");
    resumes.countDown();

    awaitEmpty();
    Await.answer(jobs.drain());
    assertThat(effects()).containsExactly("again");
    assertThat(recorded).extracting(RunRecord::state).containsExactly(RunState.SUCCEEDED);
  }

  @Test
  void q3_aKeyThatIsEnqueuedWhileItRunsRunsAgainAfterwards() throws Exception {
    Jobs jobs = worker("a");
    jobs.handleTransactional(PAY, waitingIn("first"));
    jobs.queue().enqueueOrReplace("pay", "k", "first");
    Await.until(started);

    jobs.queue().enqueueOrReplace("pay", "k", "second");
    jobs.queue().enqueue("pay", "other");
    Await.until(() -> effects().equals(List.of("other")) && keys().size() == 1);
    resumes.countDown();

    awaitEmpty();
    assertThat(effects()).containsExactly("first", "other", "second");
  }

  @Test
  void q3_theRetriedRunsOfOneKeyDoNotOverlap() throws Exception {
    Jobs jobs = worker("a");
    AtomicBoolean fails = new AtomicBoolean(true);
    AtomicInteger running = new AtomicInteger();
    jobs.handleTransactional(
        PAY.maxAttempts(1),
        (_, tx) -> {
          assertThat(fails).isFalse();
          write(tx, running.incrementAndGet());
          Thread.sleep(100);
          running.decrementAndGet();
        });
    for (String payload : List.of("1", "2", "3")) {
      jobs.queue().enqueueOrReplace("pay", "k", payload);
      var _ = awaitState(jobs.queue(), "k", State.FAILED);
    }

    fails.set(false);
    assertThat(jobs.store().queue().runNow("pay", "k")).isEqualTo(3);

    awaitEmpty();
    assertThat(effects()).containsExactly("1", "1", "1");
  }

  @Test
  void aCallerThatWaitsForItsHandlersRowIsNoDeadlocksVictim() throws Exception {
    execute("CREATE TABLE account (id INT PRIMARY KEY, n INT)");
    execute("INSERT INTO account VALUES (1, 0)");
    Jobs jobs = worker("a");
    jobs.handleTransactional(
        PAY,
        (_, tx) -> {
          increment(tx);
          started.countDown();
          resumes.await();
        });
    jobs.queue().enqueueOrReplace("pay", "k");
    Await.until(started);

    try (Connection caller = jobs.dataSource().getConnection()) {
      caller.setAutoCommit(false);
      jobs.queue().in(caller).enqueueOrReplace("pay", "k");
      resumes.countDown();
      increment(caller);
      caller.commit();
    }

    awaitEmpty();
    assertThat(column("SELECT n FROM account")).containsExactly("2");
  }

  private static void increment(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("UPDATE account SET n = n + 1 WHERE id = 1");
    }
  }

  @Test
  void anOpenCallBlocksNeitherOtherKeysNorTheWorkers() throws Exception {
    Jobs jobs = worker("a");
    JobQueue queue = jobs.queue();
    queue.enqueueOrReplace("pay", "locked", "locked");
    try (Connection open = DriverManager.getConnection(url)) {
      open.setAutoCommit(false);
      assertThat(queue.in(open).cancel("pay", "absent")).isFalse();
      queue.in(open).enqueueOrReplace("pay", "locked", "replaced");

      queue.enqueueOrReplace("pay", "abc", "beside the absent key");
      jobs.handleTransactional(PAY, WRITE);

      Await.until(() -> effects().equals(List.of("beside the absent key")));
      open.commit();
    }
    awaitEmpty();
    assertThat(effects()).contains("replaced");
  }

  @Test
  void j1_anAttemptsSeparateCommitPreventsOnlyItsOwnRetry() throws Exception {
    Jobs jobs = worker("a");
    jobs.queue().enqueueOrReplace("pay", "separate");
    jobs.queue().enqueueOrReplace("pay", "neighbour");
    jobs.handleTransactional(
        PAY,
        (run, tx) -> {
          if (run.key().equals("separate")) {
            Await.until(started);
            write(jobs.dataSource(), "separate");
            resumes.countDown();
            throw new IllegalStateException("declined");
          } else if (run.attempt() == 1) {
            started.countDown();
            resumes.await();
            throw new IllegalStateException("declined");
          }
          write(tx, "neighbour");
        });

    assertThat(awaitState(jobs.queue(), "separate", State.FAILED).detail())
        .contains("not repeated");
    Await.until(() -> keys().size() == 1);
    assertThat(effects()).containsExactly("neighbour", "separate");
  }

  @Test
  void q3_aReplacedWorkerCannotCommit() throws Exception {
    Jobs jobs = worker("a");
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    jobs.handleWithOwnTransaction(
        PAY,
        run -> {
          if (first.complete(run.leadership())) {
            awaitIgnoringInterrupts(resumes);
          }
          try (Connection tx = jobs.dataSource().getConnection()) {
            tx.setAutoCommit(false);
            write(tx, run.attempt());
            run.complete(tx);
            tx.commit();
          }
        });
    jobs.queue().enqueue("pay");
    Leadership attempt = Await.answer(first);

    execute(
        "UPDATE incumbent_fence SET grant_id = 'another' WHERE scope = '"
            + attempt.election()
            + "'");
    resumes.countDown();

    awaitEmpty();
    assertThat(effects()).containsExactly("2");
  }

  @Test
  void q1_refusesAConnectionToAnotherQueue() throws Exception {
    JobQueue queue = JobQueue.of(database());
    String other = newDatabase();
    url = other;
    var _ = JobQueue.of(FencedDataSource.of(pool(other)));

    try (Connection connection = DriverManager.getConnection(other)) {
      JobQueue elsewhere = queue.in(connection);
      for (Runnable call :
          List.<Runnable>of(
              () -> elsewhere.enqueue("pay"),
              () -> elsewhere.cancel("pay", "k"),
              () -> elsewhere.repeat("pay", "k", "0 0 0 * * *", ZoneOffset.UTC))) {
        assertThatThrownBy(call::run).hasMessageContaining("another database or schema");
      }
    }
    assertThat(keys()).isEmpty();
  }

  /** By default, a transaction on MySQL keeps the snapshot of its first read. */
  @Test
  void q2_cancelDeletesARunThatFailedAfterItsCallersFirstRead() throws Exception {
    Jobs jobs = worker("a");
    JobQueue queue = jobs.queue();
    queue.enqueueOrReplace("pay", "k", "old");
    try (Connection caller = database().unfenced().getConnection()) {
      caller.setAutoCommit(false);
      assertThat(queue.in(caller).find("pay", "k")).isPresent();
      jobs.handleTransactional(
          PAY.maxAttempts(1),
          (_, _) -> {
            throw new IllegalStateException("declined");
          });
      var _ = awaitState(queue, "k", QueuedRun.State.FAILED);
      queue.enqueueOrReplace("pay", "k", "new", LATER);

      assertThat(queue.in(caller).cancel("pay", "k")).isTrue();
      caller.commit();
    }

    assertThat(keys()).isEmpty();
  }
}
