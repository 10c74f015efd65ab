package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.FenceAudit;
import dev.incumbent.testing.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What must hold on every database. */
abstract class JobsContract extends JobsFixture {
  @Test
  void aRunThatEndsByItselfRunsNoStopCallback() throws Exception {
    CompletableFuture<Leadership> granted = new CompletableFuture<>();
    CompletableFuture<Object> stopped = new CompletableFuture<>();
    replica("a", database(), it -> it)
        .schedule(
            DAILY,
            run -> {
              var _ = run.leadership().stopSignal().asStage().thenAccept(stopped::complete);
              granted.complete(run.leadership());
            });
    setClock(day(1));

    Leadership leadership = Await.answer(granted);
    Await.until(() -> leadership.remaining().isZero());

    assertThat(stopped).failsWithin(Duration.ofMillis(200));
  }

  @Test
  void j2_aReplacedJobCannotWriteUnderANestedLeadership() throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    Leadership shard = leadShard(database);
    Callable<Boolean> write =
        () -> {
          write(database, "nested");
          return true;
        };
    CompletableFuture<Throwable> rejection = new CompletableFuture<>();
    jobs.schedule(
        DAILY.maxAttempts(1),
        run -> {
          shard.call(write);
          Runnable wake = coordinator.pause(run.leadership().election().value());
          rejection.complete(catchThrowable(() -> shard.call(write)));
          wake.run();
        });

    setClock(day(1));

    assertThat(rejection)
        .succeedsWithin(Duration.ofMinutes(1))
        .isInstanceOf(StaleTokenException.class);
    assertThat(effects()).containsExactly("nested");
  }

  String stateOfNestedQueryAtTimeout(String query) throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it);
    Leadership shard = leadShard(database);
    CompletableFuture<String> state = new CompletableFuture<>();
    Callable<Boolean> hang =
        () -> {
          try (var connection = database.getConnection();
              var statement = connection.createStatement()) {
            return statement.execute(query);
          } catch (SQLException e) {
            return state.complete(e.getSQLState());
          }
        };
    jobs.schedule(DAILY.timeout(Duration.ofSeconds(3)).maxAttempts(1), _ -> shard.call(hang));

    setClock(day(1));

    return state.get(1, TimeUnit.MINUTES);
  }

  @Test
  void anAuditCountsAJobsWritesButNotItsBookkeeping() throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it.cronEnabled(false));
    jobs.scheduleTransactional(DAILY, (_, _) -> {});

    try (FenceAudit audit = FenceAudit.of(database)) {
      JobTester.run(jobs, "daily", day(1));
      assertThatThrownBy(audit::assertAllWritesFenced).hasMessageContaining("committed no write");
    }
    jobs.scheduleTransactional(
        JobDefinition.of("writer", "0 0 0 * * *", ZoneOffset.UTC), (_, tx) -> write(tx, "own"));
    try (FenceAudit audit = FenceAudit.of(database)) {
      JobTester.run(jobs, "writer", day(1));
      audit.assertAllWritesFenced();

      FutureTask<Object> forgotten = new FutureTask<>(() -> writeOne(database));
      jobs.schedule(
          JobDefinition.of("forgetful", "0 0 0 * * *", ZoneOffset.UTC),
          _ -> {
            new Thread(forgotten, "worker-1").start();
            forgotten.get();
          });
      JobTester.run(jobs, "forgetful", day(1));
      assertThatThrownBy(audit::assertAllWritesFenced)
          .hasMessageStartingWith("INSERT INTO effect VALUES (?) on worker-1 was not fenced.")
          .hasMessageContaining("1 of 2");
    }
  }

  private static boolean writeOne(DataSource database) throws SQLException {
    write(database, "forgotten");
    return true;
  }

  @Test
  void j1_threeReplicasRunEachInstantOnceAndPruningReopensNone() throws Exception {
    List<Jobs> replicas = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      Jobs jobs = replica(name, database(), it -> it.historySize(2));
      jobs.scheduleTransactional(DAILY.catchUp(10), (run, tx) -> write(tx, run.scheduledFor()));
      replicas.add(jobs);
    }
    Jobs jobs = replicas.getFirst();

    setClock(day(4));
    RunRecord fourth = awaitRun(jobs, "daily", day(4), RunState.SUCCEEDED);
    assertThat(fourth.startedAt()).isBetween(day(4), day(4).plusSeconds(300));
    setClock(day(1));
    assertThat(jobs.store().get("daily").nextRun()).contains(day(5));
    setClock(day(5));
    awaitRun(jobs, "daily", day(5), RunState.SUCCEEDED);

    assertThat(effects())
        .map(Instant::parse)
        .containsExactly(day(1), day(2), day(3), day(4), day(5));
    assertThat(jobs.history("daily", 10)).extracting(RunRecord::number).containsExactly(5L, 4L);
  }

  @Test
  void j1_aFailedAttemptRollsBackAndItsErrorIsStoredAsShortTextWithoutPasswords() throws Exception {
    Jobs jobs = replica("ä😀");
    jobs.scheduleTransactional(
        DAILY,
        (run, tx) -> {
          write(tx, run.attempt());
          if (run.attempt() < 3) {
            throw new IllegalStateException("'; password=hunter2 \0" + "😀".repeat(2_000));
          }
        });

    setClock(day(3));
    RunRecord run = awaitRun(jobs, "daily", day(3), RunState.SUCCEEDED);

    assertThat(effects()).containsExactly("3");
    assertThat(run.failures()).isEqualTo(2);
    assertThat(run.runner()).isEqualTo("ä😀");
    assertThat(run.detail()).contains("'; password=***").endsWith("😀…");
    assertThat(awaitRun(jobs, "daily", day(1), RunState.MISSED).detail()).contains("" + day(2));
  }

  @Test
  void aStoreControlsJobsWithOnlyADataSource() throws Exception {
    HikariDataSource operator = pool(url);
    operator.setAutoCommit(false);
    JobStore store = JobStore.of(operator);
    assertThatThrownBy(store::list).hasMessageContaining("incumbent_job does not exist");
    Jobs jobs = replica("a");
    jobs.scheduleTransactional(DAILY, (run, tx) -> write(tx, run.idempotencyKey()));
    jobs.schedule(JobDefinition.onRequest("DAILY"), _ -> {});

    assertThat(List.of(store.pause("daily"), store.pause("daily"))).containsExactly(true, false);
    setClock(day(1));
    assertThat(store.runNow("daily", day(-9))).isTrue();
    awaitRun(jobs, "daily", day(-9), RunState.SUCCEEDED);
    assertThat(store.list()).extracting(JobInfo::paused).containsExactly(false, true);
    assertThat(store.resume("daily")).isTrue();
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);

    assertThat(effects()).containsExactly("daily@" + day(-9), "daily@" + day(1));
    assertThat(store.history("daily", 1)).extracting(RunRecord::number).containsExactly(2L);
    assertThatThrownBy(() -> store.runNow("dayly"))
        .isInstanceOfSatisfying(
            IncumbentException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NOT_FOUND))
        .hasMessageContaining("[DAILY, daily]");
    jobs.close();
    store.remove("daily");
    assertThat(store.list()).extracting(JobInfo::name).containsExactly("DAILY");
  }

  @Test
  void printsTheSqlOfAMissingTableAndWorksOnceItWasRun() throws Exception {
    FencedDataSource database = database();
    Jobs jobs = replica("a", database, it -> it.createTables(false));
    assertThatThrownBy(() -> jobs.schedule(DAILY, _ -> {})).hasMessageContaining("incumbent_fence");
    database.create();

    assertThatThrownBy(() -> jobs.schedule(DAILY, _ -> {}))
        .hasMessageContaining(JobStore.ddl(dialect));
    execute(JobStore.ddl(dialect));
    jobs.schedule(DAILY, run -> write(database, run.scheduledFor()));
    JobTester.run(jobs, "daily", day(40));

    assertThat(effects()).containsExactly(day(40).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void j2_aStaleRunnersWritesAndCompletionAreRejected(boolean completes) throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch resumes = new CountDownLatch(1);
    CountDownLatch rejected = new CountDownLatch(1);
    for (String name : List.of("a", "b")) {
      FencedDataSource database = database();
      replica(name, database, it -> it)
          .scheduleTransactional(
              DAILY,
              (run, tx) -> {
                if (run.attempt() == 1) {
                  started.countDown();
                  awaitIgnoringInterrupts(resumes);
                  // The first rejection stops the attempt.
                  assertThatThrownBy(
                          completes ? () -> run.complete(tx) : () -> write(database, "late"))
                      .hasMessageContaining("stale");
                  rejected.countDown();
                }
                write(tx, run.attempt());
              });
    }
    Jobs observer = replica("observer");
    setClock(day(1));
    Await.until(started);

    Runnable wake = coordinator.pause("job/daily");
    awaitRun(observer, "daily", day(1), RunState.SUCCEEDED);
    resumes.countDown();
    Await.until(rejected);
    wake.run();

    assertThat(effects()).containsExactly("2");
  }

  @Test
  void aHungAttemptLosesItsLocksAndConnectionsAndGetsNoOthers() throws Exception {
    execute("INSERT INTO effect VALUES ('free')");
    CountDownLatch locked = new CountDownLatch(1);
    CountDownLatch resumes = new CountDownLatch(1);
    CountDownLatch refused = new CountDownLatch(1);
    HikariDataSource pool = pool(url);
    FencedDataSource database = FencedDataSource.of(pool);
    Jobs jobs = replica("a", database, it -> it.shutdownTimeout(Duration.ZERO));
    jobs.scheduleTransactional(
        DAILY,
        (_, tx) -> {
          tx.createStatement().execute("UPDATE effect SET what = 'job'");
          locked.countDown();
          awaitIgnoringInterrupts(resumes);
          assertThatThrownBy(tx::commit).isInstanceOf(Exception.class);
          assertThatThrownBy(database::getConnection).hasMessageContaining("given up");
          refused.countDown();
        });
    setClock(day(1));
    Await.until(locked);

    jobs.close();

    Await.until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
    execute("UPDATE effect SET what = 'application' WHERE what = 'free'");
    resumes.countDown();
    Await.until(refused);
    assertThat(effects()).containsExactly("application");
  }

  @Test
  void aJobThatIsBehindRunsItsOldInstantAfterItsScheduleHasChanged() throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(DAILY, _ -> {});
    jobs.close();
    setClock(day(1));

    jobs.scheduleTransactional(
        JobDefinition.of("daily", "0 0 12 * * *", ZoneOffset.UTC).catchUp(9),
        (run, tx) -> write(tx, run.scheduledFor()));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);

    assertThat(effects()).containsExactly(day(1).toString());
  }

  @Test
  void jobsRunSideBySideOnASerializablePool() throws Exception {
    HikariDataSource pool = pool(url);
    pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
    Jobs jobs = replica("a", FencedDataSource.of(pool), it -> it.historySize(2));
    List<String> names = List.of("one", "two", "three");
    for (String name : names) {
      jobs.scheduleTransactional(
          JobDefinition.of(name, "@daily", ZoneOffset.UTC).catchUp(4).backoff(Duration.ofMillis(1)),
          (run, tx) -> write(tx, run.idempotencyKey()));
    }

    setClock(day(4));
    names.forEach(it -> awaitRun(jobs, it, day(4), RunState.SUCCEEDED));

    assertThat(effects()).hasSize(12).doesNotHaveDuplicates();
  }

  @Test
  void worksWithElectionsInTheSameDatabase() throws Exception {
    ClientConfig client = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    Jobs jobs = replica("a", Incumbent.connect(pool(url), client), database(), it -> it);
    jobs.scheduleTransactional(DAILY.catchUp(2), (run, tx) -> write(tx, run.scheduledFor()));

    setClock(day(2));
    awaitRun(jobs, "daily", day(2), RunState.SUCCEEDED);

    assertThat(effects()).map(Instant::parse).containsExactly(day(1), day(2));
  }
}
