package dev.incumbent.jobs.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of a run in one statement, and what can happen between its read and its write. */
@Tag("postgresql")
class JobStepWriterTest {
  private static final String WAITERS = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  private static final String COMMIT_CHECK = "COALESCE(pg_current_xact_id_if_assigned()";
  private static PostgresServer server;

  private final String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url() + "&currentSchema=" + schema;
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final HikariDataSource pool = new HikariDataSource();
  private final List<String> statements = new CopyOnWriteArrayList<>();
  private final AtomicReference<Callable<?>> beforeStart = new AtomicReference<>(() -> true);
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicBoolean losesReply = new AtomicBoolean();
  private Incumbent incumbent;
  private Jobs jobs;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void schedule() throws SQLException {
    execute("CREATE SCHEMA " + schema);
    pool.setJdbcUrl(url);
    pool.setConnectionInitSql("SET client_min_messages = error; SET synchronous_commit = on");
    ClientConfig client = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    incumbent = Incumbent.connect(coordinator.uri(), client);
    FencedDataSource database = FencedDataSource.of(watched(DataSource.class, pool));
    jobs = Jobs.builder(incumbent, database).historySize(2).build();
    jobs.scheduleTransactional(JobDefinition.onRequest("job"), (_, _) -> runs.incrementAndGet());
  }

  @AfterEach
  void closeAll() throws SQLException {
    requireStandby("");
    jobs.close();
    incumbent.close();
    coordinator.close();
    pool.close();
  }

  @Test
  void aRunNeedsOneStatementForItsClaimTwoForItsStartAndNoneAfterItsCommit() throws Exception {
    run();
    run();
    statements.clear();

    run();

    assertThat(statements)
        .filteredOn(it -> it.contains("incumbent_fence") || it.contains("run = ? AND job = ?"))
        .satisfiesExactly(
            claim -> assertThat(claim).contains("SKIP LOCKED"),
            start -> assertThat(start).contains("WITH fence"),
            lock -> assertThat(lock).endsWith("FOR SHARE"));
    assertThat(jobs.history("job", 10)).extracting(RunRecord::number).containsExactly(3L, 2L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"token = token + 1000", "grant_id = repeat('0', 32)"})
  void j2_aStaleLeaderStartsNothing(String claim) throws Exception {
    beforeStart.set(
        () -> execute("UPDATE incumbent_fence SET " + claim + " WHERE scope = 'job/job'"));
    jobs.runNow("job");

    Await.until(() -> runs.get() > 0 || !incumbent.coordinator().problems().isEmpty());

    assertThat(jobs.history("job", 10)).noneMatch(it -> it.token() == 1);
  }

  @Test
  void j5_aRequestThatIsCancelledAfterTheReadDoesNotStart() throws Exception {
    beforeStart.set(() -> jobs.cancel("job"));
    jobs.runNow("job");
    Await.until(() -> statements.stream().anyMatch(it -> it.contains(COMMIT_CHECK)));

    assertThat(jobs.history("job", 10)).isEmpty();
    assertThat(runs).hasValue(0);
  }

  @Test
  void theStartQueuesBehindAClaimWithoutLockingTheRow() throws Exception {
    try (Connection claim = DriverManager.getConnection(url);
        Statement sql = claim.createStatement()) {
      claim.setAutoCommit(false);
      String queue = "pg_advisory_xact_lock(hashtextextended(scope, CAST(tableoid AS bigint)))";
      beforeStart.set(() -> sql.execute("SELECT " + queue + " FROM incumbent_fence"));
      jobs.runNow("job");
      Await.until(
          () -> execute("SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"));

      sql.execute("SELECT FROM incumbent_fence FOR UPDATE NOWAIT");
      assertThat(jobs.history("job", 10)).isEmpty();
      claim.commit();
    }
    Await.until(() -> runs.get() == 1);
  }

  @Test
  void j3_theCodeWaitsUntilTheStandbyHasAStartWhoseWaitWasCancelled() throws Exception {
    beforeStart.set(() -> requireStandby("absent"));
    jobs.runNow("job");
    Await.until(() -> execute("SELECT" + WAITERS));
    execute("SELECT pg_cancel_backend(pid)" + WAITERS);

    Await.until(() -> statements.stream().anyMatch(it -> it.contains(COMMIT_CHECK)));
    Await.until(() -> execute("SELECT" + WAITERS));
    assertThat(runs).hasValue(0);
    requireStandby("");

    Await.until(() -> runs.get() == 1);
  }

  @Test
  void j3_aStartWhoseReplyIsLostIsNoUnknownOutcome() {
    jobs.schedule(JobDefinition.onRequest("plain"), _ -> runs.incrementAndGet());
    losesReply.set(true);

    RunRecord run = JobTester.run(jobs, "plain", Instant.EPOCH);

    assertThat(run.attempts()).isEqualTo(2);
    assertThat(run.detail()).endsWith("did not start.");
    assertThat(runs).hasValue(1);
  }

  private void run() {
    List<RunRecord> recorded = new CopyOnWriteArrayList<>();
    jobs.observe(
        new JobListener() {
          @Override
          public void recorded(RunRecord run, Throwable error) {
            recorded.add(run);
          }
        });
    jobs.runNow("job");
    Await.until(() -> !recorded.isEmpty());
    assertThat(jobs.history("job", 1)).isEqualTo(recorded);
  }

  private boolean requireStandby(String name) throws SQLException {
    execute("ALTER SYSTEM SET synchronous_standby_names = '" + name + "'");
    execute("SELECT pg_reload_conf()");
    // The checkpointer tells the other processes whether to wait, and does so before a checkpoint.
    Await.until(() ->
        execute("SELECT WHERE current_setting('synchronous_standby_names') = '" + name + "'"));
    return execute("CHECKPOINT");
  }

  /** Returns whether the statement has a row. */
  private boolean execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next();
    }
  }

  private <T> T watched(Class<T> type, Object target) {
    InvocationHandler calls =
        (_, method, args) -> {
          if (method.getName().equals("prepareStatement")) {
            statements.add((String) args[0]);
            if (args[0].toString().contains("WITH fence")) {
              beforeStart.getAndSet(() -> true).call();
            }
          }
          try {
            Object answer = method.invoke(target, args);
            if (answer instanceof PreparedStatement start
                && args[0].toString().contains("WITH fence")
                && losesReply.getAndSet(false)) {
              return watched(PreparedStatement.class, start);
            } else if (type == PreparedStatement.class && method.getName().startsWith("execute")) {
              throw new SQLException("The reply was lost.", "08006");
            }
            return answer instanceof Connection && type == DataSource.class
                ? watched(Connection.class, answer)
                : answer;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, calls));
  }
}
