package dev.incumbent.jobs;

import static dev.incumbent.jobs.JobsContract.DAILY;
import static dev.incumbent.jobs.JobsContract.awaitRun;
import static dev.incumbent.jobs.JobsContract.day;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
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
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When and how often replicas campaign, with the elections in the jobs' PostgreSQL. */
@Tag("postgresql")
class JobCampaignsTest {
  private static PostgresServer server;

  private final String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url() + "&currentSchema=" + schema;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** When each leadership claimed its fences, by election and token. */
  private final Map<String, Instant> claims = new ConcurrentHashMap<>();

  private volatile int latencyMillis;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void createSchema() throws SQLException {
    execute("CREATE SCHEMA " + schema + "; CREATE TABLE test_clock (millis bigint, speed int)");
    execute("INSERT INTO test_clock VALUES (0, 0)");
    stopClockAt(day(0).plusSeconds(60));
  }

  @AfterEach
  void closeAll() throws Exception {
    latencyMillis = 0;
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  @Test
  void aRunUsesTheLeadershipThatWasClaimedBeforeItsInstant() throws Exception {
    CountDownLatch ahead = new CountDownLatch(1);
    for (String name : List.of("a", "b")) {
      replica(name, it -> it)
          .scheduleTransactional(
              JobDefinition.of("tick", "*/2 * * * * *", ZoneOffset.UTC).catchUp(100),
              (run, _) -> {
                Instant claimed = claims.get("job/tick " + run.leadership().token());
                if (claimed.isBefore(run.scheduledFor())) {
                  ahead.countDown();
                }
              });
    }

    Await.until(ahead);
  }

  @Test
  void aDrainedReplicaGivesUpItsElectionAheadAndReportsTheRunThatNoOtherStarts() throws Exception {
    Jobs jobs = replica("a", JobCampaignsTest::testClock);
    Incumbent incumbent =
        opened.stream()
            .filter(Incumbent.class::isInstance)
            .map(Incumbent.class::cast)
            .findFirst()
            .orElseThrow();
    jobs.schedule(DAILY, _ -> {});
    stopClockAt(day(1).minusMillis(900));
    Await.until(() -> !claims.isEmpty());

    Await.answer(jobs.drain());
    jobs.schedule(daily("later"), _ -> {});
    Await.until(() -> leaders() == 0);
    stopClockAt(day(1).plusSeconds(61));
    Await.until(() -> incumbent.coordinator().problems().size() == 2);
    assertThat(incumbent.coordinator().problems())
        .allMatch(it -> it.cause().contains("out of service"));
    assertThat(count("incumbent_job WHERE run > 0")).isZero();

    jobs.join();
    Await.until(() -> jobs.list().stream().allMatch(it -> it.lastSuccess().isPresent()));
    Await.until(() -> incumbent.coordinator().problems().isEmpty());
  }

  @Test
  void aDrainedReplicaDoesNotRestoreAJobThatWasRemoved() throws Exception {
    Jobs jobs = replica("a", JobCampaignsTest::testClock);
    Await.answer(jobs.drain());
    jobs.schedule(DAILY, _ -> {});
    jobs.schedule(daily("kept"), _ -> {});
    jobs.store().remove(DAILY.name());
    for (boolean paused : List.of(true, false)) {
      boolean _ = paused ? jobs.pause("kept") : jobs.resume("kept");
      Await.until(() -> jobs.findPolled("kept").filter(it -> it.paused() == paused).isPresent());
    }

    assertThat(jobs.list()).hasSize(1);
  }

  @Test
  void onlyTheDatabasesClockStartsARunAndEachInstantHasOneCampaignAhead() throws Exception {
    Jobs jobs = replica("a", JobCampaignsTest::testClock);
    jobs.schedule(DAILY, _ -> {});
    jobs.schedule(daily("urgent").skipAfter(Duration.ofSeconds(30)), _ -> {});

    stopClockAt(day(1).minusMillis(900));
    Await.until(() -> !claims.isEmpty());
    Await.until(() -> leaders() == 0);
    // Several polls.
    Thread.sleep(1_000);

    assertThat(jobs.history("daily", 1)).isEmpty();
    assertThat(claims.keySet()).singleElement().asString().startsWith("job/daily");
    stopClockAt(day(1).plusSeconds(1));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);
  }

  @Test
  void aReplicaIsElectedAheadForNoMoreJobsThanItsLimit() throws Exception {
    Jobs jobs = replica("a", it -> testClock(it).maxElectedAhead(2));
    for (int i = 0; i < 6; i++) {
      jobs.schedule(daily("job" + i), _ -> {});
    }

    Instant start = Instant.now();
    stopClockAt(day(1).minusMillis(900));
    Await.until(() -> claims.size() == 6);

    // Each waits 900 ms for its instant, and only then makes room.
    List<Instant> times = claims.values().stream().sorted().toList();
    assertThat(times.get(2)).isAfter(start.plusMillis(900));
    // On a stopped clock, the second pair counts from the last poll before its campaign.
    assertThat(times.get(4)).isAfter(start.plusMillis(1_500));
  }

  @Test
  void aLeaderThatFindsNoSlotLeavesItsRunToAnotherReplica() throws Exception {
    CountDownLatch resumes = new CountDownLatch(1);
    AtomicInteger running = new AtomicInteger();
    JobTask task =
        _ -> {
          running.incrementAndGet();
          resumes.await();
        };
    Jobs first = replica("a", it -> testClock(it).maxConcurrentRuns(1));
    Jobs second = replica("b", JobCampaignsTest::testClock);
    List<JobDefinition> both = List.of(daily("one"), daily("two"));
    both.forEach(job -> first.schedule(job, task));

    stopClockAt(day(1).minusMillis(999));
    Await.until(() -> claims.size() == 2);
    stopClockAt(day(1).plusSeconds(1));
    Await.until(() -> running.get() == 1);
    both.forEach(job -> second.schedule(job, task));

    Await.until(() -> running.get() == 2);
    resumes.countDown();
  }

  @Test
  void aSlowDatabaseDoesNotMultiplyElectionWrites() throws Exception {
    int count = 6;
    CountDownLatch done = new CountDownLatch(count);
    List<Jobs> replicas = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      Jobs jobs = replica(name, JobCampaignsTest::testClock);
      for (int i = 0; i < count; i++) {
        jobs.scheduleTransactional(daily("job" + i), (_, _) -> done.countDown());
      }
      replicas.add(jobs);
    }

    execute(
        """
        CREATE TABLE written (id serial);
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO written DEFAULT VALUES; RETURN NULL; END $$;
        CREATE TRIGGER note AFTER INSERT OR UPDATE ON incumbent_election
          FOR EACH ROW EXECUTE FUNCTION note()
        """);
    latencyMillis = 100;
    // Several polls, which measure the latency.
    Thread.sleep(1_500);
    startClockAt(day(1));
    Await.until(done);
    Await.until(() -> leaders() == 0);

    assertThat(replicas.getFirst().list()).allMatch(it -> it.lastSuccess().isPresent());
    assertThat(count("written"))
        .as("a grant and a release per run; a standby adds two")
        .isBetween(2 * count, 4 * count);
  }

  @Test
  void aStallThatOutlastsTheDefaultTtlRestartsOnlyAJobThatCannotWait() throws Exception {
    CountDownLatch started = new CountDownLatch(2);
    CountDownLatch resumes = new CountDownLatch(1);
    Jobs jobs = replica(ClientConfig.of("a"), JobCampaignsTest::testClock);
    for (JobDefinition job : List.of(DAILY, daily("urgent").skipAfter(Duration.ofSeconds(14)))) {
      jobs.scheduleTransactional(
          job,
          (_, _) -> {
            started.countDown();
            resumes.await();
          });
    }
    startClockAt(day(1));
    Await.until(started);

    execute("BEGIN; LOCK TABLE incumbent_election; SELECT pg_sleep(7); COMMIT");
    resumes.countDown();

    assertThat(awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED).attempts()).isOne();
    assertThat(awaitRun(jobs, "urgent", day(1), RunState.SUCCEEDED).attempts()).isGreaterThan(1);
  }

  @Test
  void aSecondaryCampaignsOnlyForARunThatNoOtherReplicaHasStartedWithinItsDelay() throws Exception {
    Jobs secondary = replica("b", it -> testClock(it).secondary(true));
    secondary.schedule(DAILY, _ -> {});
    for (long millis : new long[] {-900, 1_900}) {
      stopClockAt(day(1).plusMillis(millis));
      // Several polls.
      Thread.sleep(700);
    }
    assertThat(claims).isEmpty();

    Jobs primary = replica("a", JobCampaignsTest::testClock);
    primary.schedule(DAILY, _ -> {});
    assertThat(awaitRun(secondary, "daily", day(1), RunState.SUCCEEDED).runner()).isEqualTo("a");
    primary.close();
    stopClockAt(day(2).plusSeconds(3));

    assertThat(awaitRun(secondary, "daily", day(2), RunState.SUCCEEDED).runner()).isEqualTo("b");
  }

  private static JobDefinition daily(String name) {
    return JobDefinition.of(name, "@daily", ZoneOffset.UTC);
  }

  private static Jobs.Builder testClock(Jobs.Builder builder) {
    return builder.clock(
        "(SELECT millis + speed * "
            + JobTable.clockOf(SqlDialect.POSTGRESQL)
            + " FROM test_clock)");
  }

  private void stopClockAt(Instant time) throws SQLException {
    execute("UPDATE test_clock SET speed = 0, millis = " + time.toEpochMilli());
  }

  private void startClockAt(Instant time) throws SQLException {
    long shift = Duration.between(Instant.now(), time).toMillis();
    execute("UPDATE test_clock SET speed = 1, millis = " + shift);
  }

  private Jobs replica(String name, UnaryOperator<Jobs.Builder> options) {
    return replica(ClientConfig.of(name).withTtl(Duration.ofMinutes(1)), options);
  }

  private Jobs replica(ClientConfig client, UnaryOperator<Jobs.Builder> options) {
    HikariDataSource pool = new HikariDataSource();
    opened.push(pool);
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    DataSource slow = delayed(DataSource.class, pool);
    Incumbent incumbent = Incumbent.connect(slow, client);
    opened.push(incumbent);
    Jobs.Builder builder =
        Jobs.builder(incumbent, FencedDataSource.of(slow))
            .candidate(client.label())
            .pollInterval(Duration.ofMillis(100))
            .alsoFencedBy(new RecordingFence());
    Jobs jobs = options.apply(builder).build();
    opened.push(jobs);
    return jobs;
  }

  /** Adds the latency to each statement and commit. */
  private <T> T delayed(Class<T> type, Object target) {
    InvocationHandler calls =
        (_, method, args) -> {
          if (method.getName().startsWith("execute") || method.getName().equals("commit")) {
            Thread.sleep(latencyMillis);
          }
          try {
            Object answer = method.invoke(target, args);
            Class<?> returned = method.getReturnType();
            return returned == Connection.class || Statement.class.isAssignableFrom(returned)
                ? delayed(returned, answer)
                : answer;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, calls));
  }

  private int leaders() throws SQLException {
    return count("incumbent_election WHERE holder <> ''");
  }

  private int count(String from) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + from)) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private final class RecordingFence implements Fence {
    @Override
    public String name() {
      return "recording";
    }

    @Override
    public void claim(Claim claim) {
      claims.put(claim.space().election() + " " + claim.token(), Instant.now());
    }
  }
}
