package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What an operator finds in the log and in the replica's health. */
@Tag("h2")
@Isolated
class JobLoggingTest {
  private static final JobDefinition JOB =
      JobDefinition.of("cleanup", "0 4 29 2 *", ZoneId.of("Europe/Berlin"));

  private final Logger logger = Logger.getLogger(Jobs.class.getName());
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final DriverDataSource database =
      new DriverDataSource(
          "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE",
          "app",
          "");
  private final Incumbent incumbent = Incumbent.connect(database);

  @BeforeEach
  void capture() {
    logger.setFilter(it -> lines.add(it.getLevel() + " " + it.getMessage()));
  }

  @AfterEach
  void stop() {
    logger.setFilter(null);
    incumbent.close();
  }

  private Jobs.Builder builder() {
    return Jobs.builder(incumbent, FencedDataSource.of(database))
        .pollInterval(Duration.ofMillis(20));
  }

  private Jobs start(String application) {
    Jobs jobs = builder().application(application).build();
    jobs.schedule(JOB, _ -> {});
    return jobs;
  }

  private List<String> lines(String part) {
    return lines.stream().filter(it -> it.contains(part)).toList();
  }

  @Test
  void namesTheNextRunAtStartAndWarnsOfARequestForTheFuture() {
    try (Jobs jobs = start("shop")) {
      assertThat(
              lines(
                  "INFO Job 'cleanup' runs on '0 4 29 2 * Europe/Berlin' with a lease of 20s; the next run is at"))
          .singleElement()
          .asString()
          .endsWith("-02-29T04:00+01:00.");
      JobTester.run(jobs, "cleanup", Instant.now().plusSeconds(9_000));
      assertThat(lines("in the future")).isEmpty();

      jobs.runNow("cleanup", Instant.now().plusSeconds(9_000));

      assertThat(lines("in the future")).hasSize(1);
    }
  }

  @Test
  void namesFullSlotsOnlyForAnInstantThatCouldOtherwiseHaveStarted() {
    JobDefinition waiting = JobDefinition.of("waiting", "* * * * * *", ZoneId.of("UTC")).catchUp(3);
    JobDefinition paused = JobDefinition.of("paused", "* * * * * *", ZoneId.of("UTC"));
    Semaphore end = new Semaphore(0);
    try (Jobs jobs = builder().maxConcurrentRuns(1).build()) {
      jobs.schedule(JOB, _ -> end.acquire());
      jobs.schedule(paused, _ -> {});
      jobs.pause("paused");
      jobs.runNow("cleanup");
      Await.until(end::hasQueuedThreads);
      lines.clear();
      jobs.schedule(waiting, _ -> {});
      Instant missed = Instant.now().plusSeconds(4);
      Await.until(() -> Instant.now().isAfter(missed));
      jobs.resume("paused");
      Instant polled = Instant.now().plusMillis(200);
      Await.until(() -> Instant.now().isAfter(polled));

      end.release();

      Await.until(() -> !lines("'waiting': Missed").isEmpty());
      Await.until(() -> !lines("'paused': Missed").isEmpty());
      assertThat(lines("'waiting': Missed").getFirst())
          .contains("slots were full (max-concurrent-runs is 1)");
      assertThat(lines("'paused': Missed").getFirst()).doesNotContain("slots");
    }
  }

  @Test
  void doesNotNameFullSlotsForAnInstantThatWaitedForABackoff() {
    JobDefinition failing =
        JobDefinition.of("failing", "* * * * * *", ZoneId.of("UTC"))
            .catchUp(3)
            .backoff(Duration.ofHours(1));
    Semaphore failures = new Semaphore(1);
    Semaphore end = new Semaphore(0);
    try (Jobs jobs = builder().maxConcurrentRuns(1).build()) {
      jobs.schedule(JOB, _ -> end.acquire());
      jobs.schedule(
          failing,
          _ -> {
            if (failures.tryAcquire()) {
              throw new IllegalStateException("planned failure");
            }
          });
      Await.until(() -> failures.availablePermits() == 0);
      jobs.runNow("cleanup");
      Await.until(end::hasQueuedThreads);
      lines.clear();
      Instant missed = Instant.now().plusSeconds(4);
      Await.until(() -> Instant.now().isAfter(missed));

      end.release();
      jobs.runNow("failing");

      Await.until(() -> !lines("'failing': Missed").isEmpty());
      assertThat(lines("'failing': Missed").getFirst()).doesNotContain("slots");
    }
  }

  @Test
  void warnsOnceOfARunsLostLeadership() throws Exception {
    Logger losses = Logger.getLogger("dev.incumbent.losses");
    losses.setFilter(logger.getFilter());
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    String token;
    try (Jobs jobs = builder().build()) {
      jobs.schedule(
          JOB,
          run -> {
            if (first.complete(run.leadership())) {
              run.leadership().stopSignal().await();
            }
          });
      jobs.runNow("cleanup");
      Leadership lost = Await.answer(first);
      token = "with token " + lost.token().value() + ": ";

      Await.answer(incumbent.coordinator().elections().revoke(lost.election(), lost.token()));

      Await.until(() -> !lines(token).isEmpty());
    } finally {
      losses.setFilter(null);
    }
    assertThat(lines(token))
        .singleElement()
        .asString()
        .startsWith("WARNING Stopped leading election 'job/cleanup'");
  }

  @Test
  void logsAnErrorsUrlAndStoresOnlyItsHost() {
    String error = "pay --password Sesame https://pay/v1?sig=Sesame";
    try (Jobs jobs = builder().build()) {
      jobs.schedule(
          JOB,
          _ -> {
            throw new IllegalStateException(error);
          });
      jobs.runNow("cleanup");

      Await.until(() -> !lines(error).isEmpty());
      assertThat(jobs.history("cleanup", 1).getFirst().detail())
          .endsWith("pay --password *** https://pay");
    }
  }

  @Test
  void storesTheRootCauseOfAnErrorWithALongMessage() {
    try (Jobs jobs = builder().build()) {
      jobs.schedule(
          JOB,
          _ -> {
            throw new IllegalStateException("x".repeat(2_000), new ArithmeticException("overflow"));
          });
      jobs.runNow("cleanup");

      Await.until(() -> !lines("failed and is not retried").isEmpty());
      assertThat(jobs.history("cleanup", 1).getFirst().detail())
          .endsWith("…; caused by java.lang.ArithmeticException: overflow");
    }
  }

  @Test
  void logsTheShorterLeaseOfAnUrgentJobAndOfAChosenTtl() {
    ClientConfig config = ClientConfig.of("b").withTtl(Duration.ofSeconds(10));
    try (Incumbent chosen = Incumbent.connect(database, config);
        Jobs withTtl = Jobs.builder(chosen, FencedDataSource.of(database)).build();
        Jobs jobs = builder().build()) {
      withTtl.schedule(JobDefinition.onRequest("export"), _ -> {});
      jobs.schedule(JOB.skipAfter(Duration.ofSeconds(15)), _ -> {});

      assertThat(lines("Job 'export' runs on request with a lease of 10s.")).hasSize(1);
      assertThat(lines("Berlin' with a lease of 5s;")).hasSize(1);
    }
  }

  @Test
  void j9_anotherApplicationGetsAJobOnlyByTakingItOver() {
    start("shop").close();
    start("").close();
    JobDefinition other = JobDefinition.of("cleanup", "0 5 29 2 *", ZoneId.of("UTC"));
    try (Jobs shop = start("shop");
        Jobs billing = builder().application("billing").build();
        Jobs heir = builder().application("billing").takesOverFrom("blog", "shop").build()) {
      JobTester.run(shop, "cleanup", Instant.EPOCH);
      assertThatThrownBy(() -> billing.schedule(other, _ -> {}))
          .hasMessageContainingAll("'cleanup'", "'shop'", "'billing'", "takes-over-from=shop");
      assertThat(lines("changes from")).isEmpty();

      heir.schedule(JOB, _ -> {});
      assertThat(heir.history("cleanup", 9)).hasSize(1);
      heir.unschedule("cleanup");

      Await.until(() -> !lines("'shop' is also scheduled by application 'billing'").isEmpty());
      shop.unschedule("cleanup");
      shop.schedule(JOB, _ -> {});
      var _ = shop.drain();
      shop.join();
      JobTester.run(shop, "cleanup", Instant.EPOCH);
      billing.schedule(JOB, _ -> {});
      assertThatThrownBy(() -> start("shop")).hasMessageContaining("takes-over-from=billing");
    }
  }

  @Test
  void j9_aDrainedReplicaNeitherTakesAJobNorRunsAnothersAfterItJoins() {
    try (Jobs web = builder().application("web").build()) {
      var _ = web.drain();
      web.schedule(JOB, _ -> {});
      start("worker").close();
      web.reschedule(JOB);
      web.runNow("cleanup");

      web.join();

      Await.until(() -> !lines("belongs to application 'worker'").isEmpty());
      assertThat(web.history("cleanup", 1)).isEmpty();
    }
  }

  @Test
  void j9_oneOfTwoApplicationsThatStartTogetherGetsTheJob() throws Exception {
    start("").close();
    for (int i = 0; i < 20; i++) {
      JobDefinition job = JobDefinition.onRequest("job" + i);
      CyclicBarrier together = new CyclicBarrier(2);
      Function<String, Boolean> starts =
          application -> {
            try (Jobs jobs = builder().application(application).build()) {
              together.await();
              jobs.schedule(job, _ -> {});
              return true;
            } catch (Exception e) {
              assertThat(e).hasMessageContaining("belongs to application");
              return false;
            }
          };
      FutureTask<Boolean> shop = new FutureTask<>(() -> starts.apply("shop"));
      new Thread(shop).start();

      assertThat(starts.apply("billing")).isNotEqualTo(shop.get());
    }
  }

  @Test
  void j3_theFailureOfAJobWithoutRetriesNamesTheSetting() {
    try (Jobs jobs = builder().build()) {
      jobs.schedule(JobDefinition.of("pay", "* * * * * *"), _ -> Integer.parseInt("x"));

      Await.until(() -> !lines("failed and is not retried").isEmpty());
      assertThat(lines("failed and is not retried").getFirst())
          .contains("set its maxAttempts", "incumbent jobs run pay --for 20");
    }
  }

  @Test
  void j3_aRunThatIsNotRepeatedNamesTheReasonTheSettingAndTheCommand() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    try (Jobs jobs = builder().shutdownTimeout(Duration.ZERO).build()) {
      jobs.schedule(
          JobDefinition.onRequest("pay"),
          _ -> {
            started.countDown();
            new CountDownLatch(1).await();
          });
      jobs.runNow("pay", Instant.EPOCH);
      Await.until(started);
    }

    assertThat(lines("has an unknown outcome").getFirst())
        .contains(
            "may have had effects",
            "set onUnknownOutcome to RUN_AGAIN",
            "stopped by a shutdown",
            "incumbent jobs run pay --for 1970-01-01T00:00:00Z");
  }

  @Test
  void j4_aJobWithoutAZoneFollowsTheStoredOneAndLogsIt() throws Exception {
    try (Jobs first = builder().build();
        Jobs jobs = builder().build()) {
      first.schedule(JobDefinition.of("leap", "0 4 29 2 *", ZoneId.of("Asia/Kathmandu")), _ -> {});
      jobs.schedule(JobDefinition.of("leap", "0 4 29 2 *"), _ -> {});
      assertThat(lines("keeps its stored one, Asia/Kathmandu")).hasSize(1);

      first.reschedule(JobDefinition.of("leap", "0 4 29 2 *", ZoneId.of("Pacific/Marquesas")));
      Await.until(() -> !lines("keeps its stored one, Pacific/Marquesas").isEmpty());
      assertThat(lines("changes from")).hasSize(1);
    }
    execute("UPDATE incumbent_job SET schedule = '0 4 29 2 * Mars/Gale'");
    try (Jobs jobs = builder().build()) {
      assertThatThrownBy(() -> jobs.schedule(JobDefinition.of("leap", "0 4 29 2 *"), _ -> {}))
          .hasMessageContaining("Mars/Gale");
    }
  }

  @Test
  void j4_aReplicaStoresItsScheduleAgainAfterACanaryAndWarns() {
    try (Jobs stable = start("shop");
        Jobs withoutCron = builder().cronEnabled(false).build()) {
      withoutCron.schedule(JOB, _ -> {});
      try (Jobs canary = builder().build()) {
        canary.schedule(JobDefinition.of("cleanup", "* * * * * *", ZoneId.of("UTC")), _ -> {});
      }

      Await.until(() -> !lines("stored its own again").isEmpty());

      assertThat(stable.store().get("cleanup").schedule()).isEqualTo(JOB.schedule());
      assertThat(lines("stored its own again")).singleElement().asString().startsWith("WARNING");
    }
  }

  @Test
  void j4_aReplicaThatJoinsDropsItsInstantOfAReplacedScheduleAndWarns() throws Exception {
    execute("CREATE TABLE test_clock AS SELECT CAST(0 AS BIGINT) AS millis");
    String clock = "(SELECT millis FROM test_clock)";
    try (Jobs blue = builder().clock(clock).build();
        Jobs green = builder().clock(clock).build()) {
      blue.schedule(JobDefinition.of("billing", "0 4 * * *", ZoneId.of("UTC")), _ -> {});
      Await.answer(blue.drain());
      green.schedule(JobDefinition.of("billing", "0 2 * * *", ZoneId.of("UTC")), _ -> {});
      execute("UPDATE test_clock SET millis = 5 * 3600000");
      JobsContract.awaitRun(green, "billing", Instant.ofEpochSecond(7_200), RunState.SUCCEEDED);
      Await.answer(green.drain());

      blue.join();

      Await.until(() -> blue.store().get("billing").schedule().toString().contains("0 4 * * *"));
      JobTester.run(blue, "billing", Instant.EPOCH);
      assertThat(blue.store().get("billing").overdue()).isZero();
      assertThat(blue.history("billing", 9)).filteredOn(it -> !it.isManual()).hasSize(1);
      assertThat(lines("WARNING Job 'billing' does not run for 1970-01-01T04:00:00Z")).hasSize(1);
    }
  }

  @Test
  void l6_reportsALostPauseAndDoesNotRepairIt() throws SQLException {
    try (Jobs jobs = start("shop")) {
      jobs.pause("cleanup");
      Await.until(() -> jobs.findPolled("cleanup").filter(JobInfo::paused).isPresent());

      execute("UPDATE incumbent_job SET revision = 0, paused = 0");

      awaitProblem(Kind.ROLLED_BACK, "its pause is lost");
      assertThat(lines("WARNING Job 'cleanup' was rolled back")).hasSize(1);
      assertThat(jobs.store().get("cleanup").paused()).isFalse();
    }
    awaitNoProblem();
  }

  @Test
  void reportsThatEmptyingTheTableResumedAPausedJob() throws SQLException {
    try (Jobs jobs = start("shop")) {
      jobs.pause("cleanup");
      Await.until(() -> jobs.findPolled("cleanup").filter(JobInfo::paused).isPresent());

      execute("DELETE FROM incumbent_job");

      awaitProblem(Kind.ROLLED_BACK, "the job table was emptied");
      JobTester.run(jobs, "cleanup", Instant.EPOCH);
      assertThat(lines("WARNING Job 'cleanup' was paused")).hasSize(1);
    }
  }

  @Test
  void l6_reportsWhyNoRunStartsUntilOneDoes() throws SQLException {
    try (Jobs jobs = start("shop")) {
      execute("ALTER TABLE incumbent_job RENAME TO moved");
      awaitProblem(Kind.CANNOT_START, "INCUMBENT_JOB");
      execute("ALTER TABLE moved RENAME TO incumbent_job");
      awaitNoProblem();

      execute("ALTER TABLE incumbent_job ADD CONSTRAINT no_runs CHECK (run = 0)");
      jobs.runNow("cleanup");
      awaitProblem(Kind.CANNOT_START, "NO_RUNS");
      execute("ALTER TABLE incumbent_job DROP CONSTRAINT no_runs");
      awaitNoProblem();
    }
  }

  @Test
  void l6_reportsASlowAttemptAndThenTheThreadThatItLeavesBehind() throws SQLException {
    Semaphore returns = new Semaphore(1);
    execute("CREATE TABLE test_clock AS SELECT 0 AS millis");
    String clock = JobTable.clockOf(SqlDialect.H2) + " + (SELECT millis FROM test_clock)";
    try (Jobs jobs = builder().clock(clock).build()) {
      jobs.schedule(JOB, _ -> returns.acquireUninterruptibly());
      JobTester.run(jobs, "cleanup", Instant.EPOCH);
      jobs.runNow("cleanup");
      Await.until(returns::hasQueuedThreads);

      execute("UPDATE test_clock SET millis = millis + 3600000");
      awaitProblem(Kind.SLOW, "far longer");
      jobs.cancel("cleanup");
      awaitProblem(Kind.ABANDONED, "1 attempt");
      returns.release();

      awaitNoProblem();
      assertThat(lines("far longer")).hasSize(1);
    }
  }

  @Test
  void l6_onlyTheReplicaThatRunsASlowAttemptReportsIt() throws SQLException {
    Semaphore returns = new Semaphore(1);
    execute("CREATE TABLE test_clock AS SELECT 0 AS millis");
    String clock = JobTable.clockOf(SqlDialect.H2) + " + (SELECT millis FROM test_clock)";
    try (Jobs jobs = builder().clock(clock).build();
        Incumbent other = Incumbent.connect(database);
        Jobs standby =
            Jobs.builder(other, FencedDataSource.of(database))
                .pollInterval(Duration.ofMillis(20))
                .clock(clock)
                .build()) {
      jobs.schedule(JOB, _ -> returns.acquireUninterruptibly());
      JobTester.run(jobs, "cleanup", Instant.EPOCH);
      jobs.runNow("cleanup");
      Await.until(returns::hasQueuedThreads);
      try {
        // The attempt has its own runner, which a new definition does not replace.
        jobs.reschedule(JOB);
        standby.schedule(JOB, _ -> {});
        execute("UPDATE test_clock SET millis = millis + 3600000");
        awaitProblem(Kind.SLOW, "far longer");

        // The standby has finished a poll once it shows the result of a later one.
        jobs.pause("cleanup");
        Await.until(() -> standby.findPolled("cleanup").filter(JobInfo::paused).isPresent());
        jobs.resume("cleanup");
        Await.until(() -> standby.findPolled("cleanup").filter(JobInfo::paused).isEmpty());
        assertThat(other.coordinator().problems()).isEmpty();
      } finally {
        returns.release();
      }
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void awaitProblem(Kind kind, String cause) {
    Await.until(() ->
        incumbent.coordinator().problems().stream()
            .anyMatch(it -> it.kind() == kind && it.cause().contains(cause)));
  }

  private void awaitNoProblem() {
    Await.until(() -> incumbent.coordinator().problems().isEmpty());
  }

  @Test
  void anInterruptionIsLoggedWhileTheJvmExits(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Exiting.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }

    assertThat(Files.readString(log)).containsOnlyOnce("was stopped by a shutdown");
  }

  /** Exits in the middle of a run. */
  static final class Exiting {
    public static void main(String[] arguments) throws InterruptedException {
      Jobs jobs = new JobLoggingTest().builder().shutdownTimeout(Duration.ofSeconds(1)).build();
      Runtime.getRuntime().addShutdownHook(new Thread(jobs::close));
      CountDownLatch started = new CountDownLatch(1);
      jobs.schedule(
          JOB,
          _ -> {
            started.countDown();
            new CountDownLatch(1).await();
          });
      jobs.runNow("cleanup");
      started.await();
      System.exit(0);
    }
  }
}
