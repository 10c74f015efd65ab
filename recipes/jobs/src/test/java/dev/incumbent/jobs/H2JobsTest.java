package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencedCall;
import dev.incumbent.spi.ForwardingLeadership;
import dev.incumbent.testing.Await;
import java.lang.ref.Reference;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("h2")
class H2JobsTest extends JobControlContract {
  @Override
  String newDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;TIME ZONE=Asia/Kolkata";
  }

  @ParameterizedTest
  @CsvSource({
    "returns, 1, SUCCEEDED, true",
    "throws, 1, FAILED, true",
    "throws, 2, RETRYING, false",
    "times out, 1, FAILED, false",
    "is cancelled, 1, FAILED, false"
  })
  void s3_aTaskOutlivesOnlyARunThatHasComeToItsOwnEnd(
      String end, int attempts, RunState state, boolean isStored) throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Runnable> late = new CompletableFuture<>();
    CompletableFuture<Leadership> leadership = new CompletableFuture<>();
    JobDefinition job = DAILY.maxAttempts(attempts).backoff(Duration.ofMinutes(10));
    jobs.schedule(
        end.equals("times out") ? job.timeout(Duration.ofMillis(500)) : job,
        run -> {
          leadership.complete(run.leadership());
          late.complete(Lineage.capture().bindScheduled(() -> writeLate(jobs), false));
          if (end.equals("throws")) {
            throw new IllegalStateException("planted");
          } else if (!end.equals("returns")) {
            new CountDownLatch(1).await();
          }
        });
    setClock(day(1));
    Runnable task = Await.answer(late);
    if (end.equals("is cancelled")) {
      assertThat(jobs.cancel("daily")).isTrue();
    }
    awaitRun(jobs, "daily", day(1), state);
    Await.until(() -> leadership.join().remaining().isZero());

    Throwable rejection = catchThrowable(task::run);

    assertThat(effects()).hasSize(isStored ? 1 : 0);
    if (!isStored) {
      assertThat(rejection).hasMessageContainingAll("job/daily", "runDetached");
    }
  }

  @Test
  void s3_aRetryStartsAfterTheTasksOfTheFailedAttempt() throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Runnable> queued = new CompletableFuture<>();
    CompletableFuture<List<String>> seenByRetry = new CompletableFuture<>();
    jobs.schedule(
        DAILY.maxAttempts(2),
        _ -> {
          if (queued.complete(queued.isDone() ? () -> {} : Lineage.carry(() -> writeLate(jobs)))) {
            throw new IllegalStateException("planted");
          }
          seenByRetry.complete(effects());
        });
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.RETRYING);

    Await.answer(queued).run();

    assertThat(Await.answer(seenByRetry)).containsExactly("late");
  }

  private static void writeLate(Jobs jobs) {
    try {
      write(jobs.dataSource(), "late");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anEarlierInterruptDoesNotShortenClose() throws Exception {
    Jobs jobs = replica("a");
    Thread closing = Thread.currentThread();
    CountDownLatch started = new CountDownLatch(1);
    AtomicBoolean closes = new AtomicBoolean();
    jobs.schedule(
        DAILY,
        _ -> {
          started.countDown();
          Await.until(() -> closes.get() && !closing.isInterrupted());
        });
    setClock(day(1));
    Await.until(started);

    closing.interrupt();
    closes.set(true);
    jobs.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(jobs.history("daily", 1))
        .extracting(RunRecord::state)
        .containsExactly(RunState.SUCCEEDED);
  }

  @ParameterizedTest
  @CsvSource({
    "autocommit, INSERT INTO effect VALUES (1), FAILED",
    "commit, DELETE FROM effect WHERE what = 'old', FAILED",
    "batch, INSERT INTO effect VALUES (1), FAILED",
    "propagated, INSERT INTO effect VALUES (1), FAILED",
    "maxAttempts, INSERT INTO effect VALUES (1), RETRYING",
    "task, INSERT INTO effect VALUES (1), FAILED",
    "rollback, INSERT INTO effect VALUES (1), RETRYING",
    "savepoint, INSERT INTO effect VALUES (1), RETRYING",
    "later savepoint, INSERT INTO effect VALUES (1), FAILED",
    "later savepoint in SQL, INSERT INTO effect VALUES (1), FAILED",
    "commit, DELETE FROM effect WHERE what = 'none', RETRYING",
    "autocommit, SELECT * FROM test_clock, RETRYING"
  })
  void j1_aRetryDoesNotRepeatWhatASecondConnectionHasCommitted(
      String how, String sql, RunState state) throws Exception {
    execute("INSERT INTO effect VALUES ('old')");
    Jobs jobs = replica("a");
    JobDefinition job = DEFAULTS.backoff(Duration.ofHours(1));
    Callable<Boolean> work =
        () -> {
          try (Connection second = jobs.dataSource().getConnection();
              Statement statement = second.createStatement()) {
            second.setAutoCommit(how.equals("autocommit"));
            Savepoint start = how.equals("savepoint") ? second.setSavepoint() : null;
            if (how.equals("batch")) {
              statement.addBatch(sql);
              statement.executeBatch();
            } else {
              statement.execute(sql);
            }
            if (start != null) {
              second.rollback(start);
            } else if (how.equals("rollback")) {
              second.rollback();
            } else if (how.equals("later savepoint")) {
              second.rollback(second.setSavepoint());
            } else if (how.equals("later savepoint in SQL")) {
              statement.execute("SAVEPOINT later");
              statement.execute("ROLLBACK TO SAVEPOINT later");
            }
            second.setAutoCommit(true);
            return true;
          }
        };
    jobs.scheduleTransactional(
        how.equals("maxAttempts") ? job.maxAttempts(2) : job,
        (_, connection) -> {
          write(connection, "own");
          FutureTask<Boolean> task = new FutureTask<>(work);
          switch (how) {
            case "propagated" -> new Thread(CurrentLeadership.wrap(task)).start();
            case "task" -> new Thread(Lineage.carry(task)).start();
            default -> task.run();
          }
          task.get();
          throw new IllegalStateException("planted");
        });
    setClock(day(1));

    String detail = awaitRun(jobs, "daily", day(1), state).detail();
    assertThat(detail).endsWith("planted");
    assertThat(detail.contains("second connection")).isEqualTo(state == RunState.FAILED);
  }

  @ParameterizedTest
  @CsvSource({
    "isSet, 2",
    "await, 2",
    "asStage, 2",
    "current, 2",
    "throwIfStopping, 2",
    "never, 1",
    "before, 1"
  })
  void j3_aReturnAfterReadingTheStopSignalIsAnInterruption(String read, int attempts)
      throws Exception {
    Jobs jobs = replica("a");
    JobTask task =
        run -> {
          StopSignal signal = run.leadership().stopSignal();
          if (run.attempt() > 1 || (read.equals("before") && signal.isSet())) {
            return;
          }
          handOver(run);
          switch (read) {
            case "isSet" -> assertThat(signal.isSet()).isTrue();
            case "await" -> assertThat(signal.await(Duration.ofMinutes(1))).isTrue();
            case "asStage" -> signal.asStage().toCompletableFuture().get();
            case "current" -> CurrentLeadership.find().orElseThrow().stopSignal().await();
            case "throwIfStopping" -> assertThat(catchThrowable(run::throwIfStopping)).isNotNull();
            default -> {}
          }
        };
    jobs.schedule(DEFAULTS, task);
    jobs.scheduleTransactional(
        JobDefinition.of("in-transaction", "@daily", ZoneOffset.UTC),
        (run, connection) -> {
          write(connection, run.attempt());
          task.run(run);
        });
    setClock(day(1));

    for (String job : List.of("daily", "in-transaction")) {
      assertThat(awaitRun(jobs, job, day(1), RunState.SUCCEEDED))
          .returns(attempts, RunRecord::attempts)
          .returns(0, RunRecord::failures);
    }
    assertThat(effects()).containsExactly("" + attempts);
  }

  @Test
  void j3_aJobThatCommitsItsOwnCompletionSucceedsDespiteTheStopSignal() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleWithOwnTransaction(
        DEFAULTS,
        run -> {
          handOver(run);
          run.leadership().stopSignal().await();
          try (Connection connection = jobs.dataSource().getConnection()) {
            connection.setAutoCommit(false);
            run.complete(connection);
            connection.commit();
          }
        });

    assertThat(JobTester.run(jobs, "daily", day(0)).attempts()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, UNKNOWN",
    "one attempt, UNKNOWN",
    "RUN_AGAIN, RETRYING",
    "two attempts, RETRYING",
    "backoff, RETRYING",
    "throwIfStopping, RETRYING",
    "throwIfStopping and SKIP, UNKNOWN",
    "two attempts and SKIP, UNKNOWN",
    "ignores its signal, UNKNOWN"
  })
  void j3_aShutdownRepeatsAJobWithoutATransactionOnlyIfThatIsSafe(String how, RunState state)
      throws Exception {
    JobDefinition job =
        switch (how) {
          case "one attempt" -> DEFAULTS.maxAttempts(1);
          case "two attempts", "two attempts and SKIP" -> DEFAULTS.maxAttempts(2);
          case "backoff" -> DEFAULTS.backoff(Duration.ofHours(1));
          case "RUN_AGAIN" -> DEFAULTS.onUnknownOutcome(UnknownOutcome.RUN_AGAIN);
          default -> DEFAULTS;
        };
    boolean cooperates = how.startsWith("throwIfStopping");
    Jobs jobs =
        replica("a", database(), it -> it.shutdownTimeout(Duration.ofMinutes(cooperates ? 1 : 0)));
    CountDownLatch started = new CountDownLatch(1);
    jobs.schedule(
        how.endsWith("SKIP") ? job.onUnknownOutcome(UnknownOutcome.SKIP) : job,
        run -> {
          if (how.equals("ignores its signal")) {
            handOver(run);
            run.leadership().stopSignal().await();
          }
          started.countDown();
          while (true) {
            Thread.sleep(10);
            if (cooperates) {
              run.throwIfStopping();
            }
          }
        });
    jobs.runNow("daily");
    Await.until(started);

    jobs.close();

    RunRecord run = jobs.history("daily", 1).getFirst();
    assertThat(run.state()).isEqualTo(state);
    assertThat(run.detail()).endsWith("stopped by a shutdown.");
    assertThat(run.detail().contains("onUnknownOutcome")).isEqualTo(state == RunState.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({"true, 0, FAILED", "true, 1, FAILED", "true, 2, RETRYING", "false, 0, RETRYING"})
  void j1_aShutdownDoesNotRepeatASeparateCommit(boolean commits, int maxAttempts, RunState state)
      throws Exception {
    Jobs jobs = replica("a");
    CountDownLatch started = new CountDownLatch(1);
    jobs.scheduleTransactional(
        maxAttempts == 0 ? DEFAULTS : DEFAULTS.maxAttempts(maxAttempts),
        (run, _) -> {
          if (commits) {
            write(jobs.dataSource(), "paid");
          }
          started.countDown();
          Await.until(run.state()::isStopping);
          run.throwIfStopping();
        });
    jobs.runNow("daily");
    Await.until(started);

    jobs.close();

    assertThat(jobs.history("daily", 1).getFirst().state()).isEqualTo(state);
  }

  @Test
  void j1_closingTheClientDoesNotRepeatASeparateCommit() throws Exception {
    Incumbent incumbent = Incumbent.connect(coordinator.uri());
    Jobs jobs = replica("a", incumbent, database(), it -> it);
    CountDownLatch started = new CountDownLatch(1);
    jobs.scheduleTransactional(
        DEFAULTS,
        (_, _) -> {
          write(jobs.dataSource(), "paid");
          started.countDown();
          new CountDownLatch(1).await();
        });
    jobs.runNow("daily");
    Await.until(started);

    incumbent.close();

    assertThat(jobs.history("daily", 1).getFirst().state()).isEqualTo(RunState.FAILED);
  }

  @ParameterizedTest
  @CsvSource({"throws", "swallows", "in a lock", "by the store"})
  void j3_aRejectedCallIsNoStopAtTheSignal(String how) throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(
        DEFAULTS,
        run -> {
          Leadership own = run.leadership();
          if (run.attempt() > 1) {
            return;
          } else if (how.equals("by the store")) {
            FencedCall.run(
                own,
                () -> {
                  handOver(run);
                  throw Failure.of(FailureCode.LEADERSHIP_LOST, "planted").toException();
                });
          }
          handOver(run);
          switch (how) {
            case "swallows" -> assertThat(catchThrowable(() -> own.call(() -> 1))).isNotNull();
            case "in a lock" ->
                WatchedLeadership.runInner(
                    WatchedLeadership.unwatched(own),
                    lock -> catchThrowable(() -> lock.call(() -> 1)));
            default -> own.call(() -> 1);
          }
        });
    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), RunState.UNKNOWN).attempts()).isOne();
  }

  @Test
  void j1_aLostLeaseRepeatsATransactionalJobDespiteASeparateCommit() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(
        DEFAULTS,
        (run, _) -> {
          write(jobs.dataSource(), "audit");
          if (run.attempt() == 1) {
            signal(run, StopSignal.Cause.WITHDRAWN);
            new CountDownLatch(1).await();
          }
        });

    assertThat(JobTester.run(jobs, "daily", day(0)).attempts()).isEqualTo(2);
    assertThat(effects()).containsExactly("audit", "audit");
  }

  @Test
  void j1_aCommitWithoutTheCompletionIsNotRepeated() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleWithOwnTransaction(DAILY, _ -> write(jobs.dataSource(), "paid"));
    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), RunState.FAILED).detail()).contains("maxAttempts");
    assertThat(effects()).containsExactly("paid");
  }

  @ParameterizedTest
  @CsvSource({
    "writes, FAILED, second connection",
    "reads, RETRYING, planted",
    "hangs, FAILED, can still commit"
  })
  void j1_theDecisionWaitsForATaskThatOutlivesTheAttempt(String task, RunState state, String detail)
      throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Runnable> queued = new CompletableFuture<>();
    CompletableFuture<Thread> attempt = new CompletableFuture<>();
    jobs.scheduleTransactional(
        DEFAULTS.backoff(Duration.ofHours(1)),
        (_, _) -> {
          queued.complete(Lineage.carry(task.equals("writes") ? () -> writeLate(jobs) : () -> {}));
          attempt.complete(Thread.currentThread());
          throw new IllegalStateException("planted");
        });
    setClock(day(1));
    Await.answer(attempt).join();
    assertThat(jobs.history("daily", 1).getFirst().state()).isEqualTo(RunState.RUNNING);

    if (!task.equals("hangs")) {
      queued.join().run();
    }

    assertThat(awaitRun(jobs, "daily", day(1), state).detail()).contains(detail);
    Reference.reachabilityFence(queued); // An unreachable task is not awaited.
  }

  /** Sets the signal as a planned hand-over does, which waits for the attempt. */
  private static void handOver(JobRun run) {
    signal(run, StopSignal.Cause.HANDOVER);
  }

  private static void signal(JobRun run, StopSignal.Cause cause) {
    ((FencedLeadership) ForwardingLeadership.unwrap(run.leadership())).signalStop(cause);
  }
}
