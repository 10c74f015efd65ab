package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.FenceAudit;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What must hold on every database. A table shifts the database's clock for the jobs. */
abstract class JobsContract {
  static final JobDefinition DAILY =
      JobDefinition.of("daily", "0 0 0 * * *", ZoneOffset.UTC).backoff(Duration.ofMillis(1));

  final TestCoordinator coordinator = TestCoordinator.start();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(coordinator));
  String url = "";
  private SqlDialect dialect = SqlDialect.H2;

  /** The URL of a new, empty database. */
  abstract String newDatabase() throws Exception;

  @BeforeEach
  void createTables() throws Exception {
    url = newDatabase();
    try (Connection connection = DriverManager.getConnection(url)) {
      dialect = SqlDialect.of(connection);
    }
    execute("CREATE TABLE effect (what VARCHAR(200))");
    execute("CREATE TABLE test_clock (shift BIGINT)");
    execute("INSERT INTO test_clock VALUES (0)");
    setClock(day(0));
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  static Instant day(int day) {
    return Instant.parse("2030-01-01T00:00:00Z").plus(Duration.ofDays(day));
  }

  /** Sets it to a minute later, which also proves that the dialect's clock is the real one. */
  void setClock(Instant time) throws SQLException {
    long shift = Duration.between(Instant.now(), time.plusSeconds(60)).toMillis();
    execute("UPDATE test_clock SET shift = " + shift);
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  List<String> column(String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  List<String> effects() throws SQLException {
    return column("SELECT what FROM effect ORDER BY what");
  }

  static void write(Connection connection, Object what) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effect VALUES (?)")) {
      insert.setString(1, what.toString());
      insert.executeUpdate();
    }
  }

  static void write(DataSource database, Object what) throws SQLException {
    try (Connection connection = database.getConnection()) {
      write(connection, what);
    }
  }

  HikariDataSource pool(String jdbcUrl) {
    HikariDataSource pool = closeLater(new HikariDataSource());
    pool.setJdbcUrl(jdbcUrl);
    pool.setMinimumIdle(0);
    return pool;
  }

  FencedDataSource database() {
    return FencedDataSource.of(pool(url));
  }

  Jobs replica(String name) {
    return replica(name, database(), it -> it);
  }

  Jobs replica(String name, FencedDataSource database, UnaryOperator<Jobs.Builder> options) {
    ClientConfig client = ClientConfig.of(name).withTtl(Duration.ofSeconds(20));
    return replica(name, Incumbent.connect(coordinator.uri(), client), database, options);
  }

  Jobs replica(
      String name,
      Incumbent incumbent,
      FencedDataSource database,
      UnaryOperator<Jobs.Builder> options) {
    Jobs.Builder builder =
        Jobs.builder(closeLater(incumbent), database)
            .candidate(name)
            .pollInterval(Duration.ofMillis(100))
            .clock("(" + JobTable.clockOf(dialect) + " + (SELECT shift FROM test_clock))");
    return closeLater(options.apply(builder).build());
  }

  static RunRecord awaitRun(Jobs jobs, String job, Instant instant, RunState state) {
    List<RunRecord> found = new ArrayList<>();
    Await.until(
        () -> instant + " is " + state + " in " + jobs.history(job, 10),
        () ->
            found.addAll(
                jobs.history(job, 10).stream()
                    .filter(it -> it.scheduledFor().equals(instant) && it.state() == state)
                    .toList()));
    return found.getFirst();
  }

  /** As code does that is blocked in a socket, or in a paused process. */
  static void awaitIgnoringInterrupts(CountDownLatch latch) {
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException _) {
        // That is the point.
      }
    }
  }

  private Leadership leadShard(FencedDataSource database) throws SQLException {
    database.create();
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    coordinator.connect().lead("shard", options, leadership -> leadership.stopSignal().await());
    return coordinator.awaitLeadership("shard");
  }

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
