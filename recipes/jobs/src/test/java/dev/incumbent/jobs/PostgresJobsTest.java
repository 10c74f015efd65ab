package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.jobs.internal.runner.JobRunner;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for transactions, takeovers and shutdowns, in addition to the contract. */
@Tag("postgresql")
class PostgresJobsTest extends JobControlContract {
  private static PostgresServer server;

  private final CountDownLatch started = new CountDownLatch(1);
  private final CountDownLatch resumes = new CountDownLatch(1);
  private final String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @Override
  String newDatabase() throws SQLException {
    url = server.url();
    execute("CREATE SCHEMA " + schema);
    return url + "&currentSchema=" + schema;
  }

  /** Writes, and then hangs in its first attempt with the transaction open. */
  private TransactionalJobTask hangingOnce(boolean interruptible) {
    return (run, tx) -> {
      write(tx, run.attempt());
      if (run.attempt() == 1) {
        started.countDown();
        if (interruptible) {
          resumes.await();
        }
        awaitIgnoringInterrupts(resumes);
      }
    };
  }

  private void startFirstRun() throws Exception {
    setClock(day(1));
    Await.until(started);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void j1_aCommitWhoseReplyIsLostTakesEffectOnce(boolean commits) throws Exception {
    execute(
        """
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF NEW.what = '1' THEN PERFORM pg_sleep(4); %s END IF; RETURN NULL; END $$;
        CREATE CONSTRAINT TRIGGER slow AFTER INSERT ON effect INITIALLY DEFERRED
          FOR EACH ROW EXECUTE FUNCTION slow()
        """
            .formatted(commits ? "" : "RAISE 'no';"));
    Jobs jobs = replica("a");
    CompletableFuture<Throwable> firstError = new CompletableFuture<>();
    jobs.observe(
        new JobListener() {
          @Override
          public void recorded(RunRecord run, Throwable error) {
            firstError.complete(error);
          }
        });
    jobs.scheduleTransactional(
        DAILY,
        (run, tx) -> {
          write(tx, run.attempt());
          tx.setNetworkTimeout(Runnable::run, run.attempt() == 1 ? 2_000 : 0);
        });

    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);

    assertThat(Await.answer(firstError)).as("the job did not learn the outcome").isNotNull();
    assertThat(effects()).containsExactly(commits ? "1" : "2");
  }

  @Test
  void j1_aTransactionThatIsRolledBackSilentlyIsAFailure() throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    jobs.scheduleWithOwnTransaction(
        DAILY.maxAttempts(2),
        run -> {
          try (var tx = BorrowedConnection.forTransaction(database, 0)) {
            write(tx.connection(), "rolled back");
            run.complete(tx.connection());
          }
        });

    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), RunState.FAILED).detail()).contains("not commit");
    assertThat(effects()).isEmpty();
  }

  @Test
  void j2_aSuccessorEndsTheOpenTransactionOfAPausedRunner() throws Exception {
    replica("a").scheduleTransactional(DAILY, hangingOnce(false));
    startFirstRun();
    Jobs standby = replica("b");
    standby.scheduleTransactional(DAILY, hangingOnce(false));

    Runnable wake = coordinator.pause("job/daily");
    RunRecord run = awaitRun(standby, "daily", day(1), RunState.SUCCEEDED);
    resumes.countDown();
    wake.run();

    assertThat(run.runner()).isEqualTo("b");
    assertThat(run.failures()).isZero();
    assertThat(effects()).containsExactly("2");
  }

  @ParameterizedTest
  @EnumSource
  void j3_theJobChoosesWhatFollowsAnUnknownOutcome(UnknownOutcome policy) throws Exception {
    Queue<String> sent = new ConcurrentLinkedQueue<>();
    for (String name : List.of("a", "b")) {
      replica(name)
          .schedule(
              DEFAULTS.onUnknownOutcome(policy),
              run -> {
                sent.add(run.idempotencyKey());
                if (run.attempt() == 1) {
                  started.countDown();
                  resumes.await();
                }
              });
    }
    startFirstRun();

    Runnable wake = coordinator.pause("job/daily");
    boolean skips = policy != UnknownOutcome.RUN_AGAIN;
    awaitRun(replica("observer"), "daily", day(1), skips ? RunState.UNKNOWN : RunState.SUCCEEDED);
    wake.run();

    assertThat(sent).hasSize(skips ? 1 : 2).containsOnly("daily@" + day(1));
  }

  @Test
  void anOperatorNeitherWaitsForNorFailsARunWithASnapshot() throws Exception {
    HikariDataSource pool = pool(url);
    pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
    Jobs jobs = replica("a", FencedDataSource.of(pool), it -> it);
    jobs.scheduleTransactional(DAILY, hangingOnce(true));
    startFirstRun();

    assertThat(jobs.pause("daily")).isTrue();
    assertThat(List.of(jobs.runNow("daily"), jobs.runNow("daily"))).containsExactly(true, false);
    resumes.countDown();

    assertThat(awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED).attempts()).isOne();
    Await.until(() -> effects().size() == 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serializableJobsDoNotConflictOnTheJobTable(boolean isPoolDefault) throws Exception {
    HikariDataSource pool = pool(url);
    if (isPoolDefault) {
      pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
    }
    Jobs jobs = replica("a", FencedDataSource.of(pool), it -> it);
    TransactionalJobTask slow = hangingOnce(true);
    jobs.scheduleTransactional(
        DAILY.maxAttempts(1),
        (run, tx) -> {
          tx.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
          slow.run(run, tx);
        });
    jobs.scheduleTransactional(
        JobDefinition.onRequest("short"),
        (_, tx) -> {
          tx.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
          write(tx, "short");
        });
    JobTester.run(jobs, "short", day(0));
    execute("ANALYZE");
    startFirstRun();

    for (int i = 0; i < 3; i++) {
      JobTester.run(jobs, "short", day(i));
    }
    // They would last as long as the open transaction. The fence has some.
    String predicateLocks =
        "SELECT relname FROM pg_locks JOIN pg_class c ON c.oid = relation"
            + " WHERE mode = 'SIReadLock' AND relnamespace = current_schema()::regnamespace";
    assertThat(column(predicateLocks)).isNotEmpty().noneMatch(it -> it.startsWith(JobTable.NAME));
    resumes.countDown();

    Await.until(() -> !JobRow.isOpen(jobs.history("daily", 1).getFirst()));
    assertThat(jobs.history("daily", 1).getFirst().detail()).isEmpty();
    assertThat(effects()).containsOnlyOnce("1");
  }

  @Test
  void aJobThatIsRemovedDuringItsAttemptCannotCompleteAndLeavesNoRow() throws Exception {
    Jobs jobs = replica("a");
    CompletableFuture<Throwable> completion = new CompletableFuture<>();
    jobs.scheduleWithOwnTransaction(
        DAILY,
        run -> {
          jobs.store().remove("daily");
          try (var tx = BorrowedConnection.forTransaction(jobs.dataSource(), 0)) {
            Throwable error = catchThrowable(() -> run.complete(tx.connection()));
            tx.commit();
            completion.complete(error);
          }
        });

    jobs.runNow("daily");

    assertThat(Await.answer(completion)).hasMessageContaining("has ended");
    assertThat(column("SELECT run FROM incumbent_job WHERE run > 0")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SQL_ASCII", "LATIN1"})
  void aFailureIsRecordedInAnyEncoding(String encoding) throws Exception {
    execute(
        "CREATE DATABASE %s ENCODING '%s' LOCALE 'C' TEMPLATE template0"
            .formatted(schema, encoding));
    url = server.url().replace("/postgres?", "/" + schema + "?");
    execute("CREATE TABLE test_clock AS SELECT 0 AS shift");
    assertThat(column("SHOW server_encoding")).containsExactly(encoding);
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(
        JobDefinition.onRequest("payout"),
        (_, _) -> {
          throw new IllegalStateException("5 € " + "x".repeat(3_000));
        });

    jobs.runNow("payout", day(1));

    RunRecord run = awaitRun(jobs, "payout", day(1), RunState.FAILED);
    assertThat(run.attempts()).isOne();
    assertThat(run.detail()).contains("5 ? xxx").endsWith("x...");
  }

  @Test
  void aFailureIsRecordedIfItsMessageCannotBeRead() {
    Jobs jobs = replica("a");
    jobs.schedule(
        JobDefinition.onRequest("payout"),
        _ -> {
          throw new IllegalStateException() {
            @Override
            public String getMessage() {
              throw new UnsupportedOperationException();
            }
          };
        });

    jobs.runNow("payout", day(1));

    assertThat(awaitRun(jobs, "payout", day(1), RunState.FAILED).attempts()).isOne();
  }

  @Test
  void aShutdownWaitsForTheRun() throws Exception {
    Jobs jobs = replica("a", database(), it -> it.shutdownTimeout(Duration.ofMinutes(2)));
    jobs.scheduleTransactional(
        DAILY,
        (run, tx) -> {
          started.countDown();
          Await.until(run.state()::isStopping);
          write(tx, "finished");
        });
    startFirstRun();

    jobs.close();

    assertThat(effects()).containsExactly("finished");
    assertThat(jobs.history("daily", 9))
        .extracting(RunRecord::state)
        .containsExactly(RunState.SUCCEEDED);
  }

  @Test
  void aShutdownHandsALongRunOverEvenIfItSwallowsTheInterrupt() throws Exception {
    Jobs first = replica("a", database(), it -> it.shutdownTimeout(Duration.ZERO));
    first.scheduleTransactional(
        DAILY.maxAttempts(1),
        (_, tx) -> {
          write(tx, "half");
          started.countDown();
          try {
            resumes.await();
          } catch (InterruptedException _) {
            write(tx, "swallowed");
          }
        });
    startFirstRun();

    first.close();
    assertThat(first.history("daily", 1).getFirst().detail()).contains("shutdown");
    replica("b").scheduleTransactional(DAILY.maxAttempts(1), hangingOnce(true));

    awaitRun(first, "daily", day(1), RunState.SUCCEEDED);
    assertThat(effects()).containsExactly("2");
  }

  @Test
  void aTimeoutLeavesAHungThreadBehindAndRetries() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(DAILY.timeout(Duration.ofSeconds(3)), hangingOnce(false));
    startFirstRun();

    RunRecord run = awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);
    resumes.countDown();

    assertThat(run.detail()).contains("timeout");
    assertThat(effects()).hasSize(1).doesNotContain("1");
  }

  @Test
  void aTimeoutCancelsTheStatementAndLetsTheJobCleanUp() throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    jobs.scheduleTransactional(
        DAILY.timeout(Duration.ofSeconds(3)).maxAttempts(1),
        (_, tx) -> {
          write(tx, "rolled back");
          try (var statement = tx.createStatement()) {
            statement.execute("SELECT pg_sleep(3600)");
          } catch (SQLException e) {
            boolean _ = Thread.interrupted();
            write(database, e.getSQLState());
          }
        });

    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), RunState.FAILED).detail()).contains("timeout");
    execute("BEGIN; SET lock_timeout = '30s'; LOCK TABLE effect; COMMIT");
    assertThat(effects()).as("the state of a cancelled query").containsExactly("57014");
  }

  @Test
  void aTimeoutCancelsAStatementUnderANestedLeadership() throws Exception {
    assertThat(stateOfNestedQueryAtTimeout("SELECT pg_sleep(3600)")).isEqualTo("57014");
  }

  @Test
  @Tag("long")
  void aReplicaWithThreeHungThreadsLeavesTheJobToOthers() throws Exception {
    AtomicInteger hung = new AtomicInteger();
    Jobs first = replica("a");
    JobDefinition job = DAILY.timeout(Duration.ofMillis(100));
    first.schedule(
        job,
        _ -> {
          hung.incrementAndGet();
          awaitIgnoringInterrupts(resumes);
        });
    setClock(day(1));
    Await.until(() -> first.history("daily", 1).stream().anyMatch(it -> it.failures() == 3));
    // Several polls.
    Thread.sleep(1_000);

    replica("b").schedule(DAILY, _ -> {});

    assertThat(awaitRun(first, "daily", day(1), RunState.SUCCEEDED).runner()).isEqualTo("b");
    assertThat(hung).hasValue(JobRunner.MAX_HUNG_THREADS);
    resumes.countDown();
  }

  @Test
  void aFenceThatRefusesClaimsDelaysTheRunWithoutABusyLoop() throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(DAILY, _ -> {});
    execute("INSERT INTO incumbent_fence VALUES ('job/daily', 'another', 'job/daily', 1, '')");

    setClock(day(1));
    Thread.sleep(3_000);
    assertThat(jobs.history("daily", 1)).isEmpty();
    execute("DELETE FROM incumbent_fence WHERE scope = 'job/daily'");

    assertThat(awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED).token()).isLessThan(15);
  }

  @Test
  void aReplicaWithoutCronLeavesTheStoredScheduleAlone() throws Exception {
    replica("a").schedule(DAILY, _ -> {});
    Jobs tool = replica("tool", database(), it -> it.cronEnabled(false));

    tool.schedule(DAILY, _ -> {});

    assertThat(tool.store().get("daily").schedule()).isEqualTo(DAILY.schedule());
  }

  @Test
  void aChangedScheduleAppliesFromItsDeployment() throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(JobDefinition.of("daily", "@yearly", ZoneOffset.UTC), _ -> {});
    jobs.close();
    setClock(day(5));

    jobs.scheduleTransactional(DAILY.catchUp(9), (run, tx) -> write(tx, run.scheduledFor()));
    setClock(day(6));

    awaitRun(jobs, "daily", day(6), RunState.SUCCEEDED);
    assertThat(effects()).containsExactly(day(6).toString());
  }

  @Test
  void aClockThatJumpsAYearAheadAndBackDoesNotStopTheJob() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(DAILY, (run, tx) -> write(tx, run.scheduledFor()));

    for (int day : List.of(365, 1, 2)) {
      setClock(day(day));
      awaitRun(jobs, "daily", day(day), RunState.SUCCEEDED);
    }

    assertThat(effects()).hasSize(3);
  }

  @Test
  void aRollingDeploymentRunsEachJobWhereItsCodeIsAndShowsARetiredOneAsOverdue() throws Exception {
    Jobs old = replica("old");
    old.schedule(DAILY, _ -> {});
    Jobs next = replica("new");
    next.schedule(JobDefinition.of("renamed", "0 0 * * *", ZoneOffset.UTC), _ -> {});

    setClock(day(1));
    assertThat(awaitRun(next, "daily", day(1), RunState.SUCCEEDED).runner()).isEqualTo("old");
    assertThat(awaitRun(old, "renamed", day(1), RunState.SUCCEEDED).runner()).isEqualTo("new");
    old.close();
    setClock(day(3));
    assertThat(next.store().get("daily").overdue()).isGreaterThan(Duration.ofDays(1));

    awaitRun(next, "renamed", day(3), RunState.SUCCEEDED);
    next.store().remove("renamed");
    Await.until("its replica adds it again", () -> next.list().size() == 2);
    assertThat(next.store().get("renamed").nextRun()).contains(day(4));
  }

  @Test
  void runsNoMoreJobsAtATimeThanItsLimitAndLeavesTheRestToOthers() throws Exception {
    AtomicInteger running = new AtomicInteger();
    List<Jobs> replicas =
        List.of(
            replica("a", database(), it -> it.maxConcurrentRuns(2)),
            replica("b", database(), it -> it.maxConcurrentRuns(2)));
    for (Jobs jobs : replicas) {
      for (int i = 0; i < 6; i++) {
        jobs.schedule(
            JobDefinition.of("job" + i, "@daily", ZoneOffset.UTC),
            _ -> {
              running.incrementAndGet();
              resumes.await();
            });
      }
    }

    setClock(day(1));
    Await.until(() -> running.get() >= 4);
    assertThat(column("SELECT runner FROM incumbent_job WHERE state = 'running' ORDER BY 1"))
        .containsExactly("a", "a", "b", "b");
    resumes.countDown();

    for (int i = 0; i < 6; i++) {
      awaitRun(replicas.getFirst(), "job" + i, day(1), RunState.SUCCEEDED);
    }
    assertThat(running).hasValue(6);
  }

  @Test
  void idleJobsCauseNoWritesAndNeitherDoesARestart() throws Exception {
    ClientConfig client = ClientConfig.of("a").withTtl(Duration.ofSeconds(5));
    Jobs jobs = replica("a", Incumbent.connect(pool(url), client), database(), it -> it);
    Runnable deploy =
        () -> {
          for (int i = 0; i < 200; i++) {
            jobs.schedule(JobDefinition.of("job" + i, "@daily", ZoneOffset.UTC), _ -> {});
          }
        };
    deploy.run();
    JobTester.run(jobs, "job0", day(0));
    Await.until(() -> column("SELECT 1 FROM incumbent_election WHERE holder <> ''").isEmpty());
    String versions =
        "SELECT xmin FROM incumbent_job UNION ALL SELECT xmin FROM incumbent_fence"
            + " UNION ALL SELECT xmin FROM incumbent_election";
    List<String> before = column(versions);

    jobs.close();
    deploy.run();
    // Several polls and lease renewals.
    Thread.sleep(3_000);

    assertThat(column(versions)).isEqualTo(before);
  }

  @Test
  void continuesAfterTheDatabaseRestartsDuringARun() throws Exception {
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(DAILY, hangingOnce(true));
    startFirstRun();

    server.stop();
    resumes.countDown();
    server.start();

    awaitRun(replica("observer"), "daily", day(1), RunState.SUCCEEDED);
    assertThat(effects()).containsExactly("2");
  }

  @Test
  void reportsWhichPrivilegesAUserLacks() throws Exception {
    database().create();
    execute(
        "CREATE ROLE %1$s LOGIN; GRANT USAGE ON SCHEMA %1$s TO %1$s;".formatted(schema)
            + " GRANT ALL ON incumbent_fence, test_clock TO "
            + schema);
    HikariDataSource limited = pool(url.replace("user=postgres", "user=" + schema));
    Jobs jobs = replica("a", FencedDataSource.of(limited), it -> it);

    assertThatThrownBy(() -> jobs.schedule(DAILY, _ -> {}))
        .hasMessageContainingAll("permission denied", "CREATE TABLE IF NOT EXISTS incumbent_job");
    execute(JobStore.ddl(SqlDialect.POSTGRESQL));
    execute("GRANT SELECT, INSERT, UPDATE ON incumbent_job TO " + schema);
    assertThatThrownBy(() -> jobs.schedule(DAILY, _ -> {}))
        .hasMessageContaining("cannot be written");
    execute("GRANT DELETE ON incumbent_job TO " + schema);

    jobs.schedule(DAILY, _ -> {});
    JobTester.run(jobs, "daily", day(1));
  }

  @Test
  void usesTheSchemaOfTheFenceWhenTheJobSwitchesToAnother() throws Exception {
    String own = schema + "-Own";
    Jobs jobs = replica("a", FencedDataSource.builder(pool(url)).schema(own).build(), it -> it);
    jobs.scheduleTransactional(
        DAILY,
        (_, tx) -> {
          try (var statement = tx.createStatement()) {
            statement.execute("SET LOCAL search_path = public");
          }
        });

    JobTester.run(jobs, "daily", day(1));

    assertThat(JobStore.of(pool(url), own).history("daily", 9)).hasSize(1);
  }

  @Test
  void aJobIsStillFailedWhileItsNextRunIsRunning() throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(
        DAILY.maxAttempts(1),
        run -> {
          if (run.scheduledFor().equals(day(1))) {
            throw new IllegalStateException("boom");
          }
          resumes.await();
        });
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.FAILED);
    setClock(day(2));
    awaitRun(jobs, "daily", day(2), RunState.RUNNING);

    assertThat(jobs.store().get("daily").failed()).isTrue();
    resumes.countDown();
    Await.until(() -> !jobs.store().get("daily").failed());
  }

  @Test
  void metersShowOverdueSecondsAndFailures() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Jobs jobs = replica("a");
    closeLater(new JobMetrics(jobs)).bindTo(registry);
    jobs.schedule(
        DAILY.maxAttempts(1),
        _ -> {
          resumes.await();
          throw new IllegalStateException("boom");
        });
    Await.until(() -> registry.get(JobMetrics.OVERDUE).gauge().value() == 0);

    setClock(day(2));
    awaitRun(jobs, "daily", day(2), RunState.RUNNING);
    Await.until(() -> registry.get(JobMetrics.OVERDUE).gauge().value() >= 59);
    resumes.countDown();
    Await.until(() -> registry.get(JobMetrics.FAILED).gauge().value() == 1);
    Await.until(
        () -> registry.get(JobMetrics.ATTEMPTS).tag("state", "failed").timer().count() == 1);

    assertThat(registry.get(JobMetrics.OVERDUE).tag("name", "daily").gauge().value()).isZero();
    assertThat(registry.get(JobMetrics.MISSES).counter().count()).isOne();
    assertThatThrownBy(() -> JobTester.run(jobs, "daily", day(9)))
        .isInstanceOf(AssertionError.class)
        .hasRootCauseMessage("boom");
  }
}
