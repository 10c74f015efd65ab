package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of a run in one compound statement, and what can happen before and during it. */
@Tag("mariadb")
class MariadbStartTest {
  private static final String START = "START TRANSACTION";
  private static final String CANDIDATE = "a'\\?;{table}";
  private static MysqlServer server;

  private interface Hook {
    void run(Connection connection) throws Exception;
  }

  private final String name = "jobs_" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url(server.port(), name);
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final HikariDataSource pool = new HikariDataSource();
  private final List<String> statements = new CopyOnWriteArrayList<>();
  private final AtomicReference<Hook> beforeStart = new AtomicReference<>(_ -> {});
  private final Map<Object, Hook> beforeClose = new ConcurrentHashMap<>();
  private final AtomicInteger runs = new AtomicInteger();
  private Incumbent incumbent;
  private Jobs jobs;
  private volatile TokenSpace space;

  @BeforeAll
  static void startServer() throws Exception {
    server = MysqlServer.mariadb();
  }

  @AfterAll
  static void stopServer() {
    server.stop();
  }

  @AfterEach
  void closeAll() {
    jobs.close();
    incumbent.close();
    coordinator.close();
    pool.close();
  }

  /** Also makes run 1, whose transaction shows that compound statements work. */
  private void schedule(String options) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      execute(connection, "CREATE DATABASE " + name);
    }
    pool.setJdbcUrl(url + options);
    pool.setMinimumIdle(0);
    ClientConfig client = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    incumbent = Incumbent.connect(coordinator.uri(), client);
    FencedDataSource database = FencedDataSource.of(watched(DataSource.class, pool));
    jobs = Jobs.builder(incumbent, database).candidate(CANDIDATE).historySize(2).build();
    jobs.scheduleTransactional(
        JobDefinition.onRequest("job"),
        (run, _) -> {
          space = run.leadership().space();
          runs.incrementAndGet();
        });
    run();
    statements.clear();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "&useServerPrepStmts=true",
        "&useAffectedRows=true",
        "&transactionIsolation=SERIALIZABLE",
        "&sessionVariables=sql_safe_updates=1",
        "&sessionVariables=sql_mode='NO_BACKSLASH_ESCAPES,ANSI,TRADITIONAL'"
      })
  void aRunStartsInOneStatementThatAlsoPrunesTheHistory(String options) throws Exception {
    schedule(options);
    run();
    statements.clear();

    run();

    assertThat(statements)
        .filteredOn(it -> !it.startsWith("SELECT"))
        .satisfiesExactly(
            request -> assertThat(request).startsWith("UPDATE incumbent_job SET revision"),
            claim -> assertThat(claim).startsWith("UPDATE incumbent_fence"),
            start -> assertThat(start).contains(START),
            completion -> assertThat(completion).startsWith("UPDATE incumbent_job SET state"),
            lock -> assertThat(lock).contains("SAVEPOINT"));
    assertThat(jobs.history("job", 10)).extracting(RunRecord::number).containsExactly(3L, 2L);
    assertThat(jobs.history("job", 10)).extracting(RunRecord::runner).containsOnly(CANDIDATE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"token = token + 1000", "grant_id = repeat('0', 32)"})
  void j2_aStaleLeaderStartsNothing(String claim) throws Exception {
    schedule("");
    beforeStart.set(_ -> column("UPDATE incumbent_fence SET " + claim));
    jobs.runNow("job");

    Await.until(() -> statements.stream().anyMatch(it -> it.contains("SAVEPOINT")));

    assertThat(statements).anyMatch(it -> it.contains(START));
    assertThat(jobs.history("job", 10)).noneMatch(it -> it.token() == 2);
  }

  @Test
  void j5_aRequestThatIsCancelledAfterTheReadDoesNotStart() throws Exception {
    schedule("");
    beforeStart.set(_ -> jobs.cancel("job"));
    jobs.runNow("job");

    Await.until(() -> statements.stream().anyMatch(it -> it.contains("SAVEPOINT")));

    assertThat(jobs.history("job", 10)).hasSize(1);
    assertThat(runs).hasValue(1);
  }

  /** The next borrower's statements would otherwise never commit. */
  @Test
  void leavesNoTransactionOpenIfCommitsChain() throws Exception {
    schedule("&sessionVariables=completion_type=1");
    AtomicReference<String> inTransaction = new AtomicReference<>();
    beforeStart.set(started ->
        beforeClose.put(
            started, it -> inTransaction.set(column(it, "SELECT @@in_transaction").getFirst())));

    run();

    assertThat(inTransaction).hasValue("0");
  }

  @Test
  void aTransactionPrunesSeveralRuns() throws Exception {
    schedule("");
    column("UPDATE incumbent_job SET last_run = 9, revision = revision + 1 WHERE run = 0");
    column(
        "INSERT INTO incumbent_job (run, job, state)"
            + " VALUES (2, 'job', 'failed'), (9, 'job', 'failed')");

    run();

    assertThat(column("SELECT run FROM incumbent_job ORDER BY run"))
        .containsExactly("0", "9", "10");
  }

  @Test
  void aTransactionStartsTheRunIfTheSessionRejectsTheSyntax() throws Exception {
    schedule("");
    beforeStart.set(it -> execute(it, "SET sql_mode = ORACLE"));

    run();

    assertThat(statements).filteredOn(it -> it.contains(START)).hasSize(1);
    assertThat(jobs.history("job", 1).getFirst().token()).isEqualTo(2);
  }

  /** It waits at its insert, so it has already updated the job's row. */
  @Test
  void aStartThatWaitsHoldsTheFenceAndLeavesNothingIfItIsKilled() throws Exception {
    schedule("");
    String waiter =
        "SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX"
            + " WHERE trx_state = 'LOCK WAIT' AND trx_id <> 0 AND trx_rows_modified > 0"
            + " AND trx_mysql_thread_id IN (SELECT id FROM information_schema.processlist"
            + " WHERE db = DATABASE())";
    try (Connection blocker = DriverManager.getConnection(url)) {
      blocker.setAutoCommit(false);
      execute(blocker, "INSERT INTO incumbent_job (run, job) VALUES (2, 'job')");
      jobs.runNow("job");
      List<String> sessions = new ArrayList<>();
      // MariaDB refreshes that table only after 100 ms without a query.
      Await.until(() -> !column("SELECT SLEEP(0.2)").isEmpty() && sessions.addAll(column(waiter)));
      assertThat(column("SELECT scope FROM incumbent_fence FOR UPDATE SKIP LOCKED"))
          .doesNotContain("job/job");

      column("KILL QUERY " + sessions.getFirst());
      blocker.rollback();
    }

    awaitSuccess(2);
    assertThat(jobs.history("job", 1).getFirst())
        .satisfies(run -> assertThat(run.number()).isEqualTo(2))
        .satisfies(run -> assertThat(run.attempts()).isOne())
        .satisfies(run -> assertThat(run.token()).isGreaterThan(2));
  }

  /** It has written nothing, and yet a claim must be able to find its session. */
  @Test
  void s4_aClaimEvictsAStartThatWaitsForTheJobsRow() throws Exception {
    schedule("");
    String lockFence =
        "SELECT 1 FROM incumbent_fence WHERE scope = 'job/job' FOR UPDATE SKIP LOCKED";
    try (Connection blocker = DriverManager.getConnection(url)) {
      blocker.setAutoCommit(false);
      CountDownLatch starting = new CountDownLatch(1);
      beforeStart.set(_ -> {
        column(blocker, "SELECT 1 FROM incumbent_job WHERE run = 0 AND job = 'job' FOR UPDATE");
        starting.countDown();
      });
      jobs.runNow("job");
      starting.await();
      Await.until(() -> column(lockFence).isEmpty());

      Claim claim =
          new Claim(space, new FencingToken(1000), new GrantId(7, 7), () -> Duration.ofSeconds(20));
      FencedDataSource.of(pool).fence().claim(claim);
      blocker.rollback();
    }

    assertThat(jobs.history("job", 10)).noneMatch(it -> it.token() == 2);
  }

  private void run() {
    int next = runs.get() + 1;
    jobs.runNow("job");
    awaitSuccess(next);
  }

  private void awaitSuccess(int count) {
    Await.until(() ->
        runs.get() == count && jobs.history("job", 1).getFirst().state() == RunState.SUCCEEDED);
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private List<String> column(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      return column(connection, sql);
    }
  }

  private static List<String> column(Connection connection, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      while (rows != null && rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  private <T> T watched(Class<T> type, Object target) {
    InvocationHandler calls =
        (_, method, args) -> {
          if (method.getName().equals("prepareStatement") && args[0] instanceof String sql) {
            statements.add(sql);
            if (sql.contains(START)) {
              beforeStart.getAndSet(_ -> {}).run((Connection) target);
            }
          }
          if (method.getName().equals("close") && beforeClose.containsKey(target)) {
            beforeClose.remove(target).run((Connection) target);
          }
          try {
            Object answer = method.invoke(target, args);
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
