package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A job's grant claims the fence as a lock's does (S-4), and J-1 to J-3 still hold. */
@Tag("postgresql")
final class JobJointClaimTest extends JointClaimFixture {
  private static final Duration SHORT_TTL = Duration.ofSeconds(6);

  private final List<JobRun> attempts = new CopyOnWriteArrayList<>();
  private final List<JobRun> unclaimed = new CopyOnWriteArrayList<>();

  @AfterEach
  void s4_everyAttemptStartedWithItsClaim() {
    assertThat(unclaimed).isEmpty();
  }

  @Test
  void claimsFromAJobsSecondGrantOnAndNeverForAContinuousElection() throws Exception {
    Replica a = new Replica(pool(server.url()), WAIT);
    Scheduler scheduler = new Scheduler(a).joined();
    AtomicInteger next = new AtomicInteger();
    Await.until(() -> {
      String job = "job" + next.incrementAndGet();
      assertThat(scheduler.runsJointly(job)).isFalse();
      return scheduler.runsJointly(job);
    });

    for (String name : List.of("service", "job/shard/0")) {
      CampaignConfig campaign =
          CampaignConfig.of(new ElectionName(name), new CandidateName("a"))
              .fencedBy(a.database.fence())
              .build();
      for (int i = 0; i < 3; i++) {
        Await.answer(
            a.incumbent.coordinator().campaign(campaign, _ -> {}).finished().toCompletableFuture());
        assertThat(sql("SELECT FROM incumbent_fence WHERE scope = '" + name + "'")).isTrue();
        assertThat(isJoint(name)).as(name).isFalse();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsTwoSchedulersWithEquallyNamedFencesApart(boolean isOtherDatabase) throws Exception {
    DataSource pool = pool(server.url());
    Replica a = new Replica(pool, WAIT);
    Scheduler first = new Scheduler(a).joined();
    sql("CREATE DATABASE other");
    DataSource source =
        isOtherDatabase ? pool(server.url().replace("/postgres?", "/other?")) : pool;
    FencedDataSource tenant = FencedDataSource.builder(source).schema("tenant").build();
    tenant.create();
    sql(source, "CREATE TABLE IF NOT EXISTS entry (token bigint)");
    Scheduler second = new Scheduler(a.incumbent, tenant);
    assertThat(tenant.fence().name()).isEqualTo(a.database.fence().name());

    // A job that both have is one election.
    for (String job : List.of("", "", "", "-late")) {
      first.run("first" + job);
      second.run("second" + job);
      first.run("both");
      second.run("both");
    }

    assertThat(sql("SELECT FROM incumbent_fence WHERE scope LIKE 'job/second%'")).isFalse();
    assertThat(sql(source, "SELECT FROM tenant.incumbent_fence WHERE scope LIKE 'job/first%'"))
        .isFalse();
    Await.until(() -> first.runsJointly("first"));
  }

  @Test
  void s4_claimsAJobsSecondFenceToo() throws Exception {
    DataSource pool = pool(server.url());
    Scheduler a = new Scheduler(new Replica(pool, WAIT)).joined();
    FencedDataSource second =
        FencedDataSource.builder(pool).schema("tenant").name("second").build();
    second.create();
    a.names.add("two");
    a.jobs.scheduleTransactional(
        JobDefinition.onRequest("two").alsoFencedBy(second.fence()),
        (run, connection) -> {
          assertThat(sql(claimOf(run.leadership(), "tenant"))).isTrue();
          a.write(run, connection);
        });
    for (int i = 0; i < 4; i++) {
      a.run("two");
    }
  }

  @Test
  void s14_admitsTheAttemptToAProtectedTable() throws Exception {
    sql(TableProtection.of("entry").job("job").sql());
    var _ = joinedScheduler();
  }

  @Test
  void j1_aLostReplyRunsTheJobOnce() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    closeLater(proxy);
    // A pool would keep connections that the proxy has reset.
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url(proxy.port()) + "&prepareThreshold=0");
    Scheduler a = new Scheduler(new Replica(source, WAIT)).joined();
    long earlier = a.jobs.history("job", 1).getFirst().number();
    proxy.swallowRepliesTo("claimed AS");
    a.jobs.runNow("job");
    Await.until(() -> sql(HELD));
    assertThat(attempts).isEmpty();
    proxy.mend();
    assertThat(a.awaitSuccess("job", earlier + 1).attempts()).isOne();
    assertThat(attempts).hasSize(1);
  }

  @Test
  void s4_theStartWaitsForAStandbyThatDidNotConfirmTheGrant() throws Exception {
    Scheduler a = joinedScheduler();
    requireStandby("absent");
    FutureTask<RunRecord> run = async(() -> a.run("job"));
    String confirms = " AND query LIKE '%emit_message%'";
    Await.until(() -> {
      sql("SELECT pg_cancel_backend(pid)" + WAITERS + confirms.replace("LIKE", "NOT LIKE"));
      return !attempts.isEmpty() || sql("SELECT" + WAITERS + confirms);
    });
    assertThat(attempts).isEmpty();
    assertThat(sql("SELECT FROM incumbent_job WHERE state = 'running'")).isFalse();
    requireStandby("");
    assertThat(run.get().attempts()).isOne();
  }

  @Test
  void j2_endsAPredecessorsOpenTransactionBeforeTheAttempt() throws Exception {
    Scheduler a = joinedScheduler();
    Connection open = begin("SELECT FROM incumbent_fence WHERE scope = 'job/job' FOR SHARE");
    assertThat(a.runsJointly("job")).isFalse();
    assertThat(open.isValid(0)).isFalse();
  }

  @Test
  void j2_aTakeoversGrantFencesOffTheAttemptThatStillRuns() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    closeLater(proxy);
    // Only its elections are cut off, so it can still write.
    Incumbent isolated = new Replica(pool(server.url(proxy.port())), SHORT_TTL).incumbent;
    Scheduler old = new Scheduler(isolated, FencedDataSource.of(pool(server.url())));
    Scheduler next = new Scheduler(new Replica(pool(server.url()), WAIT)).joined();
    AtomicInteger number = new AtomicInteger();
    Await.until(() -> isTakenOverJointly("slow" + number.incrementAndGet(), proxy, old, next));
  }

  private boolean isTakenOverJointly(String job, TcpProxy proxy, Scheduler old, Scheduler next)
      throws Exception {
    CompletableFuture<JobRun> started = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    CompletableFuture<Boolean> rejected = new CompletableFuture<>();
    closeLater(() -> resumed.complete(true));
    old.jobs.scheduleWithOwnTransaction(
        JobDefinition.onRequest(job),
        run -> {
          started.complete(run);
          boolean _ = resumed.join();
          // The lost lease interrupts it, and a pool then refuses to wait for a connection.
          Thread.interrupted();
          try {
            sql(old.database, "INSERT INTO entry VALUES (-1)");
            rejected.complete(false);
          } catch (IncumbentException _) {
            rejected.complete(true);
          } catch (SQLException | RuntimeException e) {
            rejected.completeExceptionally(e);
          }
        });
    old.jobs.runNow(job);
    long token = Await.answer(started).leadership().token().value();
    old.jobs.unschedule(job);
    next.add(job);
    proxy.cut();

    assertThat(next.awaitSuccess(job, 1).token()).isGreaterThan(token);
    resumed.complete(true);
    assertThat(Await.answer(rejected)).isTrue();
    assertThat(sql("SELECT FROM entry WHERE token = -1")).isFalse();
    proxy.mend();
    return isJoint("job/" + job);
  }

  @Test
  void s1_continuesAfterAFailoverThatLosesGrantsAndClaims() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    closeLater(proxy);
    var pool = pool(server.url(proxy.port()));
    Replica replica = new Replica(pool, SHORT_TTL);
    Scheduler a = new Scheduler(replica).joined();
    PostgresServer lagging = server.lagging();
    closeLater(lagging::destroy);
    closeLater(replica.incumbent);
    closeLater(a.jobs);
    long lost = a.run("job").token();

    proxy.leadTo(lagging.port());
    server.destroy();
    pool.getHikariPoolMXBean().softEvictConnections();
    admin.setUrl(lagging.url());
    assertThat(a.run("job").token()).isGreaterThan(lost);
    Await.until(() -> a.runsJointly("job"));
  }

  @Test
  void s1_exceedsTheFenceAfterARestoreOfTheElectionsAlone() throws Exception {
    Scheduler a = joinedScheduler();
    sql("UPDATE incumbent_fence SET token = token + 500 WHERE scope = 'job/job'");
    assertThat(a.run("job").token()).isGreaterThan(500);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DROP TABLE incumbent_fence",
        "TRUNCATE incumbent_fence",
        "UPDATE incumbent_fence SET cluster_id = 'moved' WHERE scope = 'job/job'"
      })
  void j2_noAttemptStartsIfTheFenceIsLostOrMoved(String change) throws Exception {
    Scheduler a = joinedScheduler();
    sql(change + "; TRUNCATE written");
    FutureTask<RunRecord> run = async(() -> a.run("job"));
    Await.until(() -> sql("SELECT FROM written HAVING count(*) >= 2") && !sql(HELD));
    assertThat(attempts).isEmpty();

    sql("DROP TABLE IF EXISTS incumbent_fence");
    a.database.create();
    assertThat(run.get().attempts()).isOne();
  }

  @Test
  void j3_noAttemptStartsWithItsClaimInATableThatIsNowHidden() throws Exception {
    Router router = new Router(pool(server.url()));
    Scheduler a = new Scheduler(new Replica(router, WAIT)).joined();
    FencedDataSource.builder(admin).schema("tenant").build().create();
    router.setup = "SET search_path = tenant, public";

    RunRecord run = a.run("job");

    assertThat(run.attempts()).isOne();
    assertThat(sql("SELECT FROM tenant.incumbent_fence WHERE token = " + run.token())).isTrue();
  }

  @Test
  void s4_aLockedFenceTableDoesNotStopTheRenewalsOfAService() throws Exception {
    Replica replica = new Replica(pool(server.url()), SHORT_TTL);
    Scheduler a = new Scheduler(replica).joined();
    AtomicInteger leaderships = new AtomicInteger();
    var _ =
        replica.incumbent.lead(
            "service",
            LeadOptions.defaults().fencedBy(replica.database.fence()),
            it -> {
              leaderships.incrementAndGet();
              it.stopSignal().await();
            });
    Await.until(() -> leaderships.get() > 0);
    Connection migration = begin("LOCK incumbent_fence");

    FutureTask<RunRecord> run = async(() -> a.run("job"));
    Await.until(() -> sql(HELD + " AND election = 'job/job'"));
    sql("DELETE FROM written");
    Await.until(() -> sql("SELECT FROM written WHERE election = 'service' HAVING count(*) > 1"));
    assertThat(attempts).isEmpty();
    migration.commit();

    assertThat(run.get().attempts()).isOne();
    assertThat(leaderships).hasValue(1);
  }

  private Scheduler joinedScheduler() {
    return new Scheduler(new Replica(pool(server.url()), WAIT)).joined();
  }

  /** Jobs that run on request, and write one row each time. */
  private final class Scheduler {
    final FencedDataSource database;
    final Jobs jobs;
    final Set<String> names = ConcurrentHashMap.newKeySet();

    Scheduler(Replica replica) {
      this(replica.incumbent, replica.database);
    }

    Scheduler(Incumbent incumbent, FencedDataSource database) {
      this.database = database;
      jobs = Jobs.builder(incumbent, database).pollInterval(Duration.ofMillis(100)).build();
      closeLater(jobs);
    }

    /** Runs "job" until its grant claims the fence, which a busy machine can prevent. */
    Scheduler joined() {
      Await.until("a grant claims the fence", () -> runsJointly("job"));
      attempts.clear();
      return this;
    }

    void add(String job) {
      if (names.add(job)) {
        jobs.scheduleTransactional(JobDefinition.onRequest(job), this::write);
      }
    }

    void write(JobRun run, Connection connection) throws SQLException {
      attempts.add(run);
      String claim = claimOf(run.leadership(), database.schema().orElse("public"));
      // The table of the connection's search path, unless the fence has a schema.
      if (!sql(database.unfenced(), claim.replace("public.", ""))) {
        unclaimed.add(run);
      }
      connection
          .createStatement()
          .execute("INSERT INTO public.entry VALUES (" + run.leadership().token() + ")");
    }

    RunRecord run(String job) {
      add(job);
      int earlier = jobs.history(job, 100).size();
      assertThat(jobs.runNow(job)).isTrue();
      return awaitSuccess(job, earlier + 1);
    }

    RunRecord awaitSuccess(String job, long number) {
      Await.until(() ->
          jobs.history(job, 1).stream()
              .anyMatch(it -> it.number() >= number && it.state() == RunState.SUCCEEDED));
      Await.until(() -> !sql(HELD + " AND election = 'job/" + job + "'"));
      return jobs.history(job, 1).getFirst();
    }

    boolean runsJointly(String job) throws SQLException {
      run(job);
      return isJoint("job/" + job);
    }
  }
}
