package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Cancelling, skipping and rescheduling, on every database. */
abstract class JobControlContract extends JobsContract {
  private static final JobDefinition NOON = JobDefinition.of("daily", "0 12 * * *", ZoneOffset.UTC);

  private Jobs daily(String replica) {
    Jobs jobs = replica(replica);
    jobs.scheduleTransactional(DAILY.catchUp(99), (run, tx) -> write(tx, run.scheduledFor()));
    return jobs;
  }

  @Test
  void leavesATransactionThatHasWrittenToItsCaller() throws Exception {
    daily("a").close();
    try (Connection own = DriverManager.getConnection(url)) {
      own.setAutoCommit(false);
      write(own, "payment");
      JobStore store = JobStore.of(new SingleConnectionDataSource(own, true));

      Throwable failure = catchThrowable(() -> store.history("daily", 1));

      assertThat(own.getNetworkTimeout()).isZero();
      own.rollback();
      assertThat(effects()).isEmpty();
      assertThat(failure).isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void runsAndControlsJobsOnAPoolWithoutAutocommit() throws Exception {
    HikariDataSource pool = pool(url);
    pool.setAutoCommit(false);
    Jobs jobs = replica("a", FencedDataSource.of(pool), it -> it);
    jobs.scheduleTransactional(DAILY, (_, tx) -> write(tx, "ran"));
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);

    assertThat(jobs.pause("daily")).isTrue();

    assertThat(JobStore.of(pool(url)).pause("daily")).isFalse();
    assertThat(effects()).containsExactly("ran");
  }

  @Test
  void readsTheNewestRunsOfEachJobByKeyAndByRange() throws Exception {
    Jobs jobs = replica("a");
    for (String name : List.of("long", "short", "new")) {
      jobs.schedule(JobDefinition.onRequest(name), _ -> {});
    }
    jobs.close();
    for (Map.Entry<String, Integer> job : Map.of("long", 120, "short", 3).entrySet()) {
      execute(
          IntStream.rangeClosed(1, job.getValue())
              .mapToObj(run -> "(%s, '%s', 'failed')".formatted(run, job.getKey()))
              .collect(
                  Collectors.joining(
                      ", ", "INSERT INTO incumbent_job (run, job, state) VALUES ", "")));
      execute(
          "UPDATE incumbent_job SET last_run = %s WHERE run = 0 AND job = '%s'"
              .formatted(job.getValue(), job.getKey()));
    }
    JobStore store = JobStore.of(pool(url));
    for (int limit : List.of(1, 20, 100, 101)) {
      assertThat(store.recentRuns(limit))
          .isEqualTo(
              Map.of("long", store.history("long", limit), "short", store.history("short", limit)));
    }
    RunQueries queries = new RunQueries(store);
    assertThat(queries.recent(List.of("long", "new"), 20)).isEqualTo(store.history("long", 20));
    assertThat(queries.since("long", 91, 1_000)).isEqualTo(store.history("long", 30));
  }

  /** Its run starts at the second that is its number. */
  private void insertRun(String job, int run, int second, String state, String detail)
      throws SQLException {
    String sql =
        "INSERT INTO incumbent_job (job, run, scheduled_for, started_at, state, detail, runner)"
            + " VALUES (?, %s, %s, %s, ?, ?, 'Anna')".formatted(run, second * 1_000, run * 1_000);
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement insert = connection.prepareStatement(sql)) {
      insert.setString(1, job);
      insert.setString(2, state);
      insert.setString(3, detail);
      insert.executeUpdate();
    }
  }

  private static List<Long> numbers(List<RunRecord> runs) {
    return runs.stream().map(RunRecord::number).toList();
  }

  @Test
  void aSearchFindsAResultAndIgnoresTheCaseOfEveryAlphabet() throws Exception {
    replica("a").schedule(JobDefinition.onRequest("new"), _ -> {});
    insertRun("a", 1, 1, "failed", "MÜLLER, İzmir");
    insertRun("a", 2, 2, "unknown", "MULLER: ошибка");
    insertRun("a", 3, 3, "failed", "The attempt exceeded its timeout of PT1S.");
    RunQueries queries = new RunQueries(JobStore.of(pool(url)));

    assertThat(List.of("müller", "İzmir", "ОШИБКА", "Unknown", "Timed out"))
        .map(it -> numbers(queries.failures("", it, 10)))
        .containsExactly(List.of(1L), List.of(1L), List.of(2L), List.of(2L), List.of(3L));
    String alphabets = new String(IntStream.range(0x100, 0x500).toArray(), 0, 0x400);
    assertThat(queries.failures(alphabets, alphabets, 10)).isEmpty();
  }

  @Test
  void theDatabaseFiltersAndLimitsFailuresAndASearchIsText() throws Exception {
    replica("a").schedule(JobDefinition.onRequest("new"), _ -> {});
    String missed = JobCodec.missed(Instant.ofEpochSecond(20), Instant.ofEpochSecond(25)) + ".";
    insertRun("a_b", 1, 1, "failed", "Disk 'x' is 100% full! \\ {table} ?");
    insertRun("a_b", 2, 2, "unknown", "Disk is 1000 full");
    insertRun("a_b", 3, 1, "running", "Disk");
    insertRun("axb", 4, 1, "succeeded", "Disk");
    insertRun("axb", 5, 20, "missed", missed);
    insertRun("axb", 6, 25, "succeeded", "");
    insertRun("axb", 7, 26, "succeeded", "");
    RunQueries queries = new RunQueries(JobStore.of(pool(url)));

    List<RunRecord> failures = queries.failures("", "", 10);
    assertThat(numbers(failures)).containsExactly(5L, 2L, 1L);
    assertThat(numbers(queries.failures("", "ANNA", 2))).containsExactly(5L, 2L);
    assertThat(numbers(queries.failures("a_", "", 10))).containsExactly(2L, 1L);
    assertThat(numbers(queries.failures("", "AXB", 10))).containsExactly(5L);
    for (String text : List.of("disk 'X'", "100%", "!", "\\", "{table} ?")) {
      assertThat(numbers(queries.failures("", text, 10))).as(text).containsExactly(1L);
    }
    assertThat(queries.failures("", "' OR ''='\0", 10)).isEmpty();
    assertThat(numbers(queries.repeats(failures))).containsExactlyInAnyOrder(3L, 6L);
    assertThat(numbers(queries.oldest())).containsExactly(4L);
    assertThat(numbers(queries.failuresBefore("axb", 7, 10))).containsExactly(5L, 4L);
    assertThat(numbers(queries.failuresBefore("axb", 7, 1))).containsExactly(5L);
  }

  @Test
  void j5_aCancelledAttemptIsInterruptedAndNotRetriedAndTheNextInstantRuns() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    CountDownLatch interrupted = new CountDownLatch(1);
    for (String name : List.of("a", "b")) {
      replica(name)
          .schedule(
              DAILY,
              _ -> {
                if (attempts.incrementAndGet() == 1) {
                  try {
                    new CountDownLatch(1).await();
                  } finally {
                    interrupted.countDown();
                  }
                }
              });
    }
    Jobs operator = replica("operator");
    assertThat(operator.cancel("daily")).isFalse();
    setClock(day(1));
    Await.until(() -> attempts.get() == 1);

    assertThat(operator.cancel("daily")).isTrue();

    Await.until(interrupted);
    assertThat(operator.cancel("daily")).isFalse();
    assertThat(operator.store().get("daily").failed()).isFalse();
    setClock(day(2));
    awaitRun(operator, "daily", day(2), RunState.SUCCEEDED);
    assertThat(awaitRun(operator, "daily", day(1), RunState.FAILED).isCancelled()).isTrue();
    assertThat(attempts).hasValue(2);
  }

  @Test
  void j5_aCancelledAttemptCannotCommitEvenBeforeItsReplicaKnows() throws Exception {
    Jobs jobs = replica("a", database(), it -> it.pollInterval(Duration.ofMinutes(1)));
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch resumes = new CountDownLatch(1);
    jobs.scheduleTransactional(
        DAILY,
        (_, tx) -> {
          started.countDown();
          awaitIgnoringInterrupts(resumes);
          write(tx, "too late");
        });
    CountDownLatch reported = new CountDownLatch(1);
    closeLater(
        jobs.observe(
            new JobListener() {
              @Override
              public void recorded(RunRecord run, Throwable error) {
                reported.countDown();
              }
            }));
    jobs.runNow("daily");
    Await.until(started);

    assertThat(jobs.store().cancel("daily")).isTrue();
    resumes.countDown();

    Await.until(reported);
    assertThat(effects()).isEmpty();
    assertThat(jobs.history("daily", 9)).singleElement().matches(RunRecord::isCancelled);
  }

  @Test
  void j5_cancelEndsAWaitingRetryWithItsRequestAndThenDropsAWaitingRequest() throws Exception {
    Jobs jobs = replica("a");
    jobs.schedule(
        DAILY.backoff(Duration.ofHours(1)),
        _ -> {
          throw new IllegalStateException("boom" + "😀".repeat(2_000));
        });
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.RETRYING);
    jobs.close();
    jobs.runNow("daily");

    assertThat(jobs.cancel("daily")).isTrue();

    JobInfo info = jobs.store().get("daily");
    assertThat(info.runRequested()).isFalse();
    assertThat(info.overdue()).isZero();
    assertThat(info.lastRun().orElseThrow().detail()).startsWith("Cancelled").contains("boom");
    jobs.runNow("daily");
    assertThat(List.of(jobs.cancel("daily"), jobs.cancel("daily"))).containsExactly(true, false);
    assertThat(jobs.history("daily", 9)).hasSize(1);
  }

  @Test
  void j5_skipsOneInstantAndKeepsThoseThatAreDue() throws Exception {
    Jobs jobs = daily("a");
    jobs.schedule(JobDefinition.onRequest("manual"), _ -> {});
    jobs.pause("daily");
    setClock(day(1));

    assertThat(List.of(jobs.skipNext("daily"), jobs.skipNext("daily")))
        .allSatisfy(it -> assertThat(it).contains(day(2)));
    assertThat(jobs.skipNext("manual")).isEmpty();
    setClock(day(3));
    assertThatThrownBy(() -> jobs.skipNext("daily"))
        .hasMessageContaining("owes its run for " + day(1));
    jobs.resume("daily");

    awaitRun(jobs, "daily", day(3), RunState.SUCCEEDED);
    assertThat(effects()).map(Instant::parse).containsExactly(day(1), day(3));
    assertThat(jobs.skipNext("daily")).contains(day(4));
    assertThat(jobs.store().get("daily").nextRun()).contains(day(5));
  }

  @Test
  void j5_resumesWithoutCatchingUp() throws Exception {
    Jobs jobs = daily("a");
    assertThat(jobs.resumeWithoutCatchUp("daily")).isFalse();
    jobs.pause("daily");
    setClock(day(3));

    assertThat(jobs.resumeWithoutCatchUp("daily")).isTrue();

    assertThat(jobs.store().get("daily").overdue()).isZero();
    setClock(day(4));
    awaitRun(jobs, "daily", day(4), RunState.SUCCEEDED);
    assertThat(effects()).map(Instant::parse).containsExactly(day(4));
  }

  @Test
  void j4_aJobRunsOnceWhenTheClocksChangeAndTheTableShowsThat() throws Exception {
    Instant march = Instant.parse("2030-03-31T01:00:00Z");
    Instant october = Instant.parse("2030-10-27T00:30:00Z");
    JobDefinition job = JobDefinition.of("daily", "30 2 * * *", ZoneId.of("Europe/Berlin"));
    setClock(march.minusSeconds(7_200));
    Jobs jobs = replica("a");
    jobs.schedule(job.withoutDstAdjustment(), _ -> {});
    assertThat(jobs.store().get("daily").nextRun()).contains(march.plus(Duration.ofMinutes(1_410)));
    jobs.reschedule(job);

    assertThat(jobs.store().get("daily").nextRun()).contains(march);
    setClock(march);
    awaitRun(jobs, "daily", march, RunState.SUCCEEDED);
    setClock(october);
    awaitRun(jobs, "daily", october, RunState.SUCCEEDED);

    assertThat(jobs.store().get("daily").nextRun()).contains(october.plus(Duration.ofHours(25)));
    assertThat(column("SELECT schedule FROM incumbent_job WHERE run = 0"))
        .containsExactly("30 2 * * * Europe/Berlin");
    jobs.reschedule(job.withoutDstAdjustment());
    assertThat(jobs.store().get("daily").nextRun()).contains(october.plus(Duration.ofHours(1)));
  }

  @Test
  void reschedulesOneReplicaAtATimeAndKeepsTheCode() throws Exception {
    Jobs a = daily("a");
    Jobs b = daily("b");
    assertThatThrownBy(() -> a.reschedule(JobDefinition.onRequest("other")))
        .hasMessageContaining("not scheduled on this replica");
    assertThatThrownBy(() -> a.reschedule(NOON.onUnknownOutcome(UnknownOutcome.SKIP)))
        .hasMessageContaining("is transactional");

    a.reschedule(NOON.catchUp(9));
    b.reschedule(NOON.catchUp(9));

    Instant noon = day(0).plus(Duration.ofHours(12));
    setClock(noon.plus(Duration.ofDays(1)));
    awaitRun(a, "daily", noon.plus(Duration.ofDays(1)), RunState.SUCCEEDED);
    assertThat(effects()).map(Instant::parse).containsExactly(noon, noon.plus(Duration.ofDays(1)));
  }

  @Test
  void anUnscheduledJobFinishesItsAttemptLosesItsMetersAndStaysRemoved() throws Exception {
    Jobs jobs = replica("a");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    closeLater(new JobMetrics(jobs)).bindTo(registry);
    jobs.schedule(
        DAILY.catchUp(9),
        run -> {
          assertThat(jobs.unschedule("daily")).isTrue();
          run.throwIfStopping();
        });
    jobs.schedule(JobDefinition.onRequest("other"), _ -> {});

    setClock(day(2));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);
    JobTester.run(jobs, "other", day(0));

    assertThat(jobs.history("daily", 9)).hasSize(1);
    assertThat(jobs.unschedule("daily")).isFalse();
    assertThat(registry.getMeters()).allMatch(it -> it.getId().getTag("name").equals("other"));
    jobs.store().remove("daily");
    JobTester.run(jobs, "other", day(1));
    assertThat(jobs.list()).extracting(JobInfo::name).containsExactly("other");
    jobs.schedule(DAILY, _ -> {});
    JobTester.run(jobs, "daily", day(0));
  }

  @Test
  void aRemovedJobLeavesNeitherARowNorAnElection() throws Exception {
    Jobs jobs = replica("a");
    CountDownLatch ends = new CountDownLatch(1);
    jobs.schedule(JobDefinition.onRequest("never-ran"), _ -> {});
    jobs.schedule(DAILY, _ -> ends.await());
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.RUNNING);
    jobs.unschedule("never-ran");
    jobs.unschedule("daily");
    assertThatThrownBy(() -> jobs.remove("daily")).isInstanceOf(RejectedException.class);
    assertThat(jobs.list()).hasSize(2);

    ends.countDown();
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);
    assertThat(jobs.remove("daily")).isTrue();
    assertThat(jobs.remove("never-ran")).isTrue();
    assertThat(jobs.remove("daily")).isFalse();

    assertThat(jobs.list()).isEmpty();
    var listing =
        closeLater(coordinator.connect())
            .coordinator()
            .elections()
            .list("job/", "", 9, Freshness.LINEARIZABLE);
    assertThat(Await.answer(listing).value().elections()).isEmpty();
    jobs.schedule(DAILY, _ -> {});
    JobTester.run(jobs, "daily", day(0));
  }

  @Test
  void anAttemptFromBeforeARescheduleIsStillCancelledAndShutDown() throws Exception {
    AtomicInteger started = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    Jobs jobs = replica("a", database(), it -> it.shutdownTimeout(Duration.ZERO));
    jobs.schedule(
        DAILY,
        _ -> {
          try {
            started.incrementAndGet();
            new CountDownLatch(1).await();
          } finally {
            ended.incrementAndGet();
          }
        });
    jobs.runNow("daily");
    Await.until(() -> started.get() == 1);
    jobs.reschedule(NOON);
    jobs.runNow("daily");

    jobs.cancel("daily");
    Await.until(() -> started.get() == 2);
    assertThat(ended).hasValue(1);
    jobs.unschedule("daily");
    jobs.close();

    Await.until(() -> ended.get() == 2);
  }

  @Test
  void l6_anAttemptFarLongerThanRecentSuccessesIsSlowAndContinues() throws Exception {
    Jobs jobs = replica("a");
    CountDownLatch ends = new CountDownLatch(1);
    jobs.schedule(
        DAILY,
        run -> {
          if (!run.isManual()) {
            ends.await();
          }
        });
    JobTester.run(jobs, "daily", day(0));
    JobTester.run(jobs, "daily", day(0));
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.RUNNING);

    setClock(day(1).plusSeconds(30));
    assertThat(jobs.store().get("daily").slow()).as("under a minute").isFalse();
    setClock(day(1).plusSeconds(110));
    assertThat(jobs.store().get("daily").slow()).as("within two minutes").isTrue();
    execute("UPDATE incumbent_job SET started_at = finished_at - 3600000 WHERE run = 1");
    setClock(day(1).plus(Duration.ofHours(2)));
    assertThat(jobs.store().get("daily").slow()).as("the longest does not count").isTrue();
    execute("UPDATE incumbent_job SET started_at = finished_at - 3600000 WHERE run = 2");
    assertThat(jobs.store().get("daily").slow()).as("twice the second longest").isFalse();
    setClock(day(1).plus(Duration.ofHours(4)));
    assertThat(jobs.list()).singleElement().matches(JobInfo::slow);
    execute("UPDATE incumbent_job SET state = 'failed' WHERE state = 'succeeded'");
    assertThat(jobs.store().get("daily").slow()).as("without a success").isFalse();

    ends.countDown();
    assertThat(awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED).attempts()).isOne();
  }

  static final JobDefinition DEFAULTS = JobDefinition.of("daily", "0 0 0 * * *", ZoneOffset.UTC);

  @ParameterizedTest
  @CsvSource({
    "nothing, FAILED",
    "maxAttempts, RETRYING",
    "backoff, RETRYING",
    "backoff and SKIP, FAILED",
    "a transaction, RETRYING"
  })
  void j3_aJobWithoutATransactionIsRetriedOnlyIfItAsks(String setting, RunState state)
      throws Exception {
    JobDefinition job = setting.equals("maxAttempts") ? DEFAULTS.maxAttempts(2) : DEFAULTS;
    job = setting.startsWith("backoff") ? job.backoff(Duration.ofHours(1)) : job;
    job = setting.endsWith("SKIP") ? job.onUnknownOutcome(UnknownOutcome.SKIP) : job;
    Jobs jobs = replica("a");
    if (setting.equals("a transaction")) {
      jobs.scheduleTransactional(job, (_, _) -> Integer.parseInt("x"));
    } else {
      jobs.schedule(job, _ -> Integer.parseInt("x"));
    }
    setClock(day(1));

    assertThat(awaitRun(jobs, "daily", day(1), state).attempts()).isOne();
  }

  @Test
  void j3_aRequestForAnInstantHasThatInstantsKey() throws Exception {
    List<String> keys = new CopyOnWriteArrayList<>();
    Jobs jobs = replica("a");
    jobs.schedule(DEFAULTS, run -> keys.add(run.idempotencyKey()));
    setClock(day(1));
    awaitRun(jobs, "daily", day(1), RunState.SUCCEEDED);

    JobTester.run(jobs, "daily", day(1));
    jobs.runNow("daily");

    Await.until(() -> keys.size() == 3);
    assertThat(keys.subList(0, 2)).containsOnly("daily@" + day(1));
    assertThat(keys.get(2)).endsWith("#3");
  }

  @ParameterizedTest
  @CsvSource({"revision, ''", "NULL, #1"})
  void j3_aRequestedRunKeepsTheKeyOfTheVersionThatStartedIt(String revision, String suffix)
      throws Exception {
    List<String> keys = new CopyOnWriteArrayList<>();
    Jobs jobs = replica("a");
    jobs.schedule(DEFAULTS.maxAttempts(2), run -> keys.add(run.idempotencyKey()));
    JobTester.run(jobs, "daily", day(0));

    // As after a crash. 0.12.0 leaves a run's revision null.
    execute(
        "UPDATE incumbent_job SET state = 'running', finished_at = NULL, revision = %s WHERE run = 1 AND job = 'daily'"
            .formatted(revision));

    Await.until(() -> keys.size() == 2);
    assertThat(keys.get(1)).isEqualTo("daily@" + day(0) + suffix);
  }
}
