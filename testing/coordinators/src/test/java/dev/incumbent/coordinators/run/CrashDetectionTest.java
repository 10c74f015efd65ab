package dev.incumbent.coordinators.run;

import static dev.incumbent.election.CoordinatorHealth.State.AVAILABLE;
import static dev.incumbent.election.EndReason.CRASHED;
import static dev.incumbent.election.EndReason.EXPIRED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * L-1 with {@code detectCrashesIn}, while the database and the coordinator fail independently. The
 * reason of an end shows whether the lock or the lease has decided it.
 */
@Tag("redis")
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
final class CrashDetectionTest extends CrashFixture {
  /** Slow probes lengthen the grace period, so that a leader on a busy machine reacts in time. */
  private static final Duration SLOW = Duration.ofMillis(200);

  @Retention(RetentionPolicy.RUNTIME)
  @ParameterizedTest(name = "surviveOutages {0}")
  @ValueSource(booleans = {false, true})
  @interface BothModes {}

  @TempDir Path directory;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  private Member candidate(String name, boolean survives) throws Exception {
    return new Member(name).detectCrashes().campaign(election, survives);
  }

  private Member leader(boolean survives) throws Exception {
    return candidate("leader", survives).awaitLeading();
  }

  private Member standby(boolean survives) throws Exception {
    return candidate("standby", survives).awaitProbe();
  }

  private CrashProcess.Group group(String name, int databasePort, boolean survives) {
    String url =
        database.url(databasePort) + "&prepareThreshold=0&ApplicationName=" + election + name;
    return new CrashProcess.Group(directory, elections.url(), url, election, survives);
  }

  private CrashProcess process(Path jar, String name, int databasePort, boolean survives)
      throws Exception {
    return closeLater(group(name, databasePort, survives).start(jar, name));
  }

  /** A process of the last release that does not detect crashes. */
  private CrashProcess undetecting(String name, boolean survives) throws Exception {
    return process(ReleasedJar.path(), name, database.port(), survives);
  }

  private void assertDetectionResumes(Member leader, Member standby) throws Exception {
    standby.awaitProbe();
    leader.awaitAdvertised();
    assertThat(ends(election)).isEmpty();
    leader.crash();
    standby.assertSucceedsAfter(CRASHED);
  }

  @BothModes
  void thirtyElectionsSurviveAResetAndMoveAfterACrash(boolean survives) throws Exception {
    List<String> others = IntStream.range(1, 30).mapToObj(it -> election + "-" + it).toList();
    Member leader = leader(survives);
    others.forEach(it -> leader.campaign(it, survives));
    Await.until(() -> leader.led.size() == 30);
    Member standby = standby(survives);
    others.forEach(it -> standby.campaign(it, survives));
    others.forEach(it -> Await.until(() -> !view(it).queue().isEmpty()));

    standby.toDatabase.delayBy(SLOW);
    leader.toDatabase.reset();
    leader.assertKeepsLeading();
    standby.mend();
    for (String other : others) {
      assertThat(ends(other)).isEmpty();
    }

    assertDetectionResumes(leader, standby);
    Await.until(() -> standby.led.size() == 30);
    for (String other : others) {
      assertThat(ends(other)).containsExactly(CRASHED);
    }
  }

  @BothModes
  void aLeaderWhoseConnectionsAreRefusedStays(boolean survives) throws Exception {
    Member leader = leader(survives);
    standby(survives).toDatabase.delayBy(SLOW);
    leader.toDatabase.cut();
    leader.assertKeepsLeading();
  }

  @BothModes
  void aLeaderWhosePoolIsExhaustedStays(boolean survives) throws Exception {
    Member leader = leader(survives);
    standby(survives).toDatabase.delayBy(SLOW);
    while (leader.pool.getHikariPoolMXBean().getActiveConnections() < 6) {
      closeLater(leader.pool.getConnection());
    }
    leader.pool.setMaximumPoolSize(1);
    assertThat(
            sql(
                "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory' AND pid IN (SELECT pid"
                    + leader.sessions()
                    + ")"))
        .isTrue();
    leader.assertKeepsLeading();
  }

  @BothModes
  void aRestartOfTheDatabaseEndsNothing(boolean survives) throws Exception {
    use(PostgresServer.begin(List.of("synchronous_commit=on")));
    Member leader = leader(survives);
    Member standby = standby(survives);
    var health = standby.watchHealth();
    database.restart();
    assertDetectionResumes(leader, standby);
    assertThat(health).containsOnly(AVAILABLE);
  }

  @BothModes
  void aFailoverOfTheDatabaseEndsNothing(boolean survives) throws Exception {
    use(PostgresServer.begin());
    Member leader = leader(survives);
    Member standby = standby(survives);
    PostgresServer old = database;
    use(old.standbyFromBackup());
    sql("SELECT pg_promote()");

    // The standby moves first, and finds the lock free while the leader still advertises it.
    standby.toDatabase.leadTo(database.port());
    standby.toDatabase.reset();
    standby.awaitProbe();
    leader.assertKeepsLeading();
    leader.toDatabase.leadTo(database.port());
    old.stop();
    assertDetectionResumes(leader, standby);
  }

  @BothModes
  void aFrozenDatabaseNeitherCountsAgainstTheCoordinatorNorProlongsALease(boolean survives)
      throws Exception {
    Member leader = leader(survives);
    Member standby = standby(survives);
    var health = standby.watchHealth();
    standby.toDatabase.fallSilent();
    leader.toDatabase.fallSilent();
    leader.assertKeepsLeading();
    leader.assertKeepsLeading();

    leader.crash();
    Await.until(() -> ends(election).contains(EXPIRED));
    assertThat(health).containsOnly(AVAILABLE);
  }

  @BothModes
  void detectionStartsOnceTheDatabaseIsUp(boolean survives) throws Exception {
    var proxy = closeLater(new TcpProxy(database.port()));
    proxy.cut();
    String url = database.url(proxy.port());
    Member leader =
        new Member("leader").detectCrashesIn(url).campaign(election, survives).awaitLeading();
    Member standby = candidate("standby", survives);
    leader.write();

    proxy.mend();
    standby.awaitProbe();
    leader.crash();
    proxy.cut();
    standby.assertSucceedsAfter(CRASHED);
  }

  @BothModes
  void aPausedLeaderStaysUnlessItIsAlsoReset(boolean survives) throws Exception {
    CrashProcess leader = process(RunnableJar.JAR, "leader", database.port(), survives);
    leader.await("leads after");
    Member standby = standby(survives);

    leader.signal("STOP");
    sql("SELECT pg_sleep(2)");
    assertThat(ends(election)).isEmpty();
    sql("SELECT pg_terminate_backend(pid)" + standby.sessions().replace("standby", "leader"));
    standby.assertSucceedsAfter(CRASHED);
    leader.signal("CONT");
    leader.await("stopped leading");
  }

  @BothModes
  void s3_aResetThatOnlyTheServerSeesReplacesALiveLeader(boolean survives) throws Exception {
    Member leader = leader(survives);
    Member standby = standby(survives);
    leader.write();
    leader.toCoordinator.fallSilent(); // so that only the fence can reject its write
    leader.toDatabase.fallSilent();
    sql("SELECT pg_terminate_backend(pid)" + leader.sessions());

    standby.assertSucceedsAfter(CRASHED);
    leader.toDatabase.mend();
    leader.pool.getHikariPoolMXBean().softEvictConnections();
    assertThatThrownBy(leader::write)
        .isInstanceOfAny(StaleTokenException.class, LeadershipLostException.class);
  }

  @BothModes
  void aLeaderBehindAPoolerWarnsAndKeepsItsLease(boolean survives) throws Exception {
    int port = closeLater(PgBouncer.before(database.port())).port();
    CrashProcess leader = process(RunnableJar.JAR, "leader", port, survives);
    leader.await("leads after");
    leader.await("Fast failover is not available: the connection goes through a pooler");
    Member standby = candidate("standby", survives);
    awaitWaiters(1);
    leader.close();
    standby.assertSucceedsAfter(EXPIRED);
  }

  @Test
  void aPoolerIsReportedOnceHoweverManySessionsTheClientHas() throws Exception {
    PGSimpleDataSource pooler = new PGSimpleDataSource();
    pooler.setUrl(database.url(closeLater(PgBouncer.before(database.port())).port()));
    Member direct = leader(false);
    Incumbent pooled = closeLater(Incumbent.connect(elections.url()));
    CoordinatorWiring.of(pooled.coordinator()).requireTtl(Duration.ofMinutes(1));
    pooled.detectCrashesIn(pooler);

    Await.until(() -> !pooled.coordinator().problems().isEmpty());
    Leading.awaitRenewal(direct.led.getFirst());

    assertThat(pooled.coordinator().problems())
        .singleElement()
        .returns(WorkProblem.Kind.FAILING, WorkProblem::kind)
        .returns("crash-detection", WorkProblem::name)
        .matches(it -> it.cause().contains("the connection goes through a pooler"));
    assertThat(direct.incumbent.coordinator().problems()).isEmpty();
  }

  @BothModes
  void aStandbyBehindAPoolerDetectsACrash(boolean survives) throws Exception {
    String url = database.url(closeLater(PgBouncer.before(database.port())).port());
    Member leader = leader(survives);
    Member standby =
        new Member("standby").detectCrashesIn(url).campaign(election, survives).awaitProbe();
    leader.crash();
    standby.assertSucceedsAfter(CRASHED);
  }

  @BothModes
  void aStandbyInAnotherDatabaseEndsNothing(boolean survives) throws Exception {
    Member leader = leader(survives);
    String url = database.url().replace("/postgres?", "/template1?");
    new Member("standby").detectCrashesIn(url).campaign(election, survives).awaitProbe();
    leader.assertKeepsLeading();
  }

  @Test
  void l11_aResetDuringAnOutageEndsNothing() throws Exception {
    Member leader = leader(true);
    Member standby = standby(true);
    Leading.awaitRenewal(leader.led.getFirst());
    standby.toCoordinator.cut();
    leader.toCoordinator.cut();
    Outages.awaitSurviving(leader.incumbent.coordinator(), leader.led.getFirst());

    leader.toDatabase.reset();
    leader.assertKeepsLeading();
    leader.mend();
    standby.mend();
    Await.until(() -> !Outages.isSurviving(leader.incumbent.coordinator()));
    leader.assertKeepsLeading();
    leader.write();
  }

  @BothModes
  void aCrashDuringAnOutageCostsALease(boolean survives) throws Exception {
    Member leader = leader(survives);
    Member standby = standby(survives);
    standby.toCoordinator.cut();
    leader.crash();
    Await.until(() -> !standby.incumbent.coordinator().health().canLead());
    standby.mend();
    standby.assertSucceedsAfter(EXPIRED);
  }

  @BothModes
  void aHeldLockDoesNotProlongALease(boolean survives) throws Exception {
    Member leader = leader(survives);
    Member standby = standby(survives);
    leader.toCoordinator.cut();
    standby.assertSucceedsAfter(EXPIRED);
  }

  @BothModes
  void aStandbyOrLeaderWithoutDetectionCostsALease(boolean survives) throws Exception {
    Member leader = leader(survives);
    CrashProcess old = undetecting("old", survives);
    awaitWaiters(1);
    leader.crash();
    old.await("leads after");
    Member standby = candidate("standby", survives);
    awaitWaiters(1);
    old.close();
    standby.awaitLeading();
    assertThat(ends(election)).containsExactly(EXPIRED, EXPIRED);
  }

  @BothModes
  void thisVersionAndAReleaseWithTheOptionDetectEachOthersCrashes(boolean survives)
      throws Exception {
    Member leader = leader(survives);
    CrashProcess old =
        closeLater(group("old", database.port(), survives).start(ReleasedJar.path(), "old", true));
    old.await("is probing");
    leader.crash();
    old.await("leads after");
    Member standby = standby(survives);
    old.close();
    standby.awaitLeading();
    assertThat(ends(election)).containsExactly(CRASHED, CRASHED);
  }

  @BothModes
  void aStandbyWithoutDetectionIsPassedOverAndRejoins(boolean survives) throws Exception {
    Member leader = leader(survives);
    undetecting("old", survives);
    awaitWaiters(1);
    Member standby = standby(survives);
    leader.crash();
    standby.assertSucceedsAfter(CRASHED);
    awaitWaiters(1);
  }

  @BothModes
  void closingReturnsBothConnections(boolean survives) throws Exception {
    leader(survives);
    Member standby = standby(survives).detectCrashes();
    var pool = standby.pool.getHikariPoolMXBean();
    Await.until(() -> pool.getActiveConnections() == 2);
    standby.incumbent.close();
    Await.until(() -> pool.getActiveConnections() == 0);
  }

  @Test
  void closingEndsTheWaitForAConnection() throws Exception {
    Member member = new Member("member");
    for (int i = 0; i < 6; i++) {
      closeLater(member.pool.getConnection());
    }
    member.pool.setConnectionTimeout(600_000);
    var pool = member.detectCrashes().pool.getHikariPoolMXBean();
    Await.until(() -> pool.getThreadsAwaitingConnection() == 1);
    member.incumbent.close();
    Await.until(() -> pool.getThreadsAwaitingConnection() == 0);
  }

  @Test
  void aCrashedMembersShardsMove() throws Exception {
    Member first = new Member("first").detectCrashes();
    Member second = new Member("second").detectCrashes();
    Shards crashing = shards(first);
    Shards surviving = shards(second);
    Await.until(() -> crashing.owned().size() == 2 && surviving.owned().size() == 2);
    List<Integer> moving = crashing.owned();
    second.awaitProbe();

    closeLater(first::mend);
    first.crash();
    Await.until(() -> surviving.owned().size() == 4);
    for (int shard : moving) {
      assertThat(ends(election + "/shard/" + shard)).startsWith(CRASHED);
    }
  }

  private Shards shards(Member member) {
    return closeLater(
        Shards.of(member.incumbent, election)
            .count(4)
            .member(member.name)
            .fencedBy(member.data.fence())
            .options(LeadOptions.defaults().fastFailover())
            .start());
  }

  @Test
  void aCrashedTransactionalJobRunsAgainAndCommitsOnce() throws Exception {
    sql("CREATE TABLE " + election + " (runner text)");
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch finish = new CountDownLatch(1);
    Member first = new Member("first").detectCrashes();
    Jobs crashing = jobs(first, started, finish);
    closeLater(finish::countDown);
    Await.until(() -> !crashing.list().isEmpty() && crashing.runNow(election));
    Await.until(started);
    Member second = new Member("second").detectCrashes();
    jobs(second, started, started);
    second.awaitProbe();

    first.crash();
    Await.until(() -> sql("SELECT 1 FROM " + election));
    first.mend();
    finish.countDown();
    crashing.close();
    assertThat(ends("job/" + election)).contains(CRASHED);
    assertThat(sql("SELECT 1 FROM " + election + " HAVING string_agg(runner, ',') = 'second'"))
        .isTrue();
  }

  private Jobs jobs(Member member, CountDownLatch started, CountDownLatch finish) {
    Jobs jobs =
        closeLater(Jobs.builder(member.incumbent, member.data).candidate(member.name).build());
    jobs.scheduleTransactional(
        JobDefinition.onRequest(election),
        (_, connection) -> {
          try (var statement = connection.createStatement()) {
            statement.execute("INSERT INTO " + election + " VALUES ('" + member.name + "')");
          }
          started.countDown();
          finish.await();
        });
    return jobs;
  }
}
