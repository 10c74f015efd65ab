package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.MysqlServer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbPoolDataSource;

/** L-1 with user-level locks. The end's reason shows whether the lock or the lease decided. */
@Timeout(180)
abstract class MysqlFastFailoverContract {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofSeconds(4);

  /** Many grace periods, and longer than a standby pauses after a failed call. */
  private static final Duration WATCHED = Duration.ofSeconds(2);

  /** Also the name of the leader's user. */
  private final String database = "e" + UUID.randomUUID().toString().substring(0, 8);

  private final List<AutoCloseable> open = new ArrayList<>();

  abstract MysqlServer server();

  @BeforeEach
  final void createDatabase() throws Exception {
    Stores.execute(
        server().url(),
        "CREATE DATABASE " + database,
        "CREATE USER " + database + " IDENTIFIED BY '" + MysqlServer.PASSWORD + "'",
        "GRANT SELECT, INSERT, UPDATE, CREATE ON " + database + ".* TO " + database);
  }

  @AfterEach
  final void close() throws Exception {
    setLeaderAccount("UNLOCK");
    for (int i = open.size() - 1; i >= 0; i--) {
      open.get(i).close();
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    open.add(resource);
    return resource;
  }

  private String url(int port) {
    return server().url(port).replace("/elections?", "/" + database + "?");
  }

  private String url() {
    return url(server().port());
  }

  private String leaderUrl(int port) {
    return url(port).replace("user=" + MysqlServer.USER, "user=" + database);
  }

  private FencedCandidate standby() {
    return closing(new FencedCandidate(url(), "standby", LONG, true));
  }

  private Leadership leadHere() throws Exception {
    String url = leaderUrl(server().port());
    return Leading.within(closing(new FencedCandidate(url, "leader", LONG, true)).led);
  }

  private Process startLeader(int port, Duration ttl, boolean fast) throws Exception {
    Process process = FencedCandidate.start(leaderUrl(port), ttl, fast);
    open.add(() -> process.destroyForcibly().waitFor());
    return process;
  }

  private static void awaitLine(Process process, String text) {
    assertThat(process.inputReader().lines().anyMatch(line -> line.contains(text)))
        .as(text)
        .isTrue();
  }

  private RecordState record() {
    try (JdbcLeaseStore store = Stores.open(url())) {
      return RecordState.decode(Leading.ORDERS, store.read(Leading.ORDERS).orElseThrow().body());
    }
  }

  private Optional<EndReason> firstEnd() {
    return record().endOf(new FencingToken(1));
  }

  private String awaitAdvertisedLock() {
    Await.until("the lock is advertised", () -> record().holderHint("lock").isPresent());
    return "'incumbent-" + record().holderHint("lock").orElseThrow() + "'";
  }

  /** Until the standby has probed at least twice more. */
  private void awaitProbes(String lock) throws Exception {
    Stores.execute(
        url(),
        "TRUNCATE mysql.general_log",
        "SET GLOBAL log_output = 'TABLE'",
        "SET GLOBAL general_log = 1");
    String probes =
        "SELECT 1 FROM mysql.general_log WHERE argument LIKE 'SELECT IF(%%IS_USED_LOCK(%s)%%'"
            .formatted(lock.replace("'", "''"));
    Await.until("the standby probes the lock", () -> Stores.query(url(), probes).size() > 2);
    Stores.execute(url(), "SET GLOBAL general_log = 0");
  }

  /** After a failover, the id would be that of another server's session. */
  @Test
  final void sendsNoKillToAbortAConnectionThatIsInUse() throws Exception {
    String kills = "SHOW GLOBAL STATUS WHERE Variable_name = 'Com_kill' AND Value = '%s'";
    String before;
    try (Connection admin = DriverManager.getConnection(url());
        ResultSet row =
            admin.createStatement().executeQuery("SHOW GLOBAL STATUS LIKE 'Com_kill'")) {
      row.next();
      before = row.getString(2);
    }
    Connection used = closing(DriverManager.getConnection(url()));
    FutureTask<Boolean> call =
        new FutureTask<>(() -> used.createStatement().execute("DO SLEEP(99)"));
    new Thread(call).start();
    String running = "SELECT id FROM information_schema.processlist WHERE info = 'DO SLEEP(99)'";
    Await.until(() -> !Stores.query(url(), running).isEmpty());

    ConnectionPool.endUsed(used, true);

    Await.until(call::isDone);
    assertThat(used.isClosed()).isTrue();
    assertThat(Stores.query(url(), kills.formatted(before))).hasSize(1);
  }

  /** The session that holds the lock, or {@code null}. */
  private String holder(String lock) throws Exception {
    return Stores.query(url(), "SELECT IS_USED_LOCK(" + lock + ")").getFirst();
  }

  /** Keeps the leader from opening new connections, or lets it. */
  private void setLeaderAccount(String state) throws Exception {
    Stores.execute(url(), "ALTER USER " + database + " ACCOUNT " + state);
  }

  @Test
  final void l1_aKilledLeaderIsReplacedLongBeforeItsLeaseEnds() throws Exception {
    Process leader = startLeader(server().port(), LONG, true);
    awaitLine(leader, "leads");
    FencedCandidate standby = standby();
    awaitProbes(awaitAdvertisedLock());

    leader.destroyForcibly();

    assertThat(Await.answer(standby.led).token().value()).isEqualTo(2);
    assertThat(standby.claimed).containsExactly(2L);
    assertThat(firstEnd()).contains(EndReason.CRASHED);
  }

  @Test
  final void aLiveLeaderWithdrawsALostLockAndAdvertisesItWhenItIsRegained() throws Exception {
    Leadership leadership = leadHere();
    FencedCandidate standby = standby();
    String lock = awaitAdvertisedLock();
    awaitProbes(lock);
    setLeaderAccount("LOCK");

    Stores.execute(url(), "KILL " + holder(lock));

    assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    assertThat(record().holderHint("lock")).isEmpty();
    setLeaderAccount("UNLOCK");
    assertThat(awaitAdvertisedLock()).isEqualTo(lock);
    assertThat(standby.led).isNotDone();
  }

  @Test
  final void anIdleClientChecksItsLockRarelyAndImmediatelyOnceItIsNeeded() throws Exception {
    JdbcLeaseStore store = closing(Stores.open(leaderUrl(server().port())));
    LivenessLocks locks = store.livenessLocks().orElseThrow();
    locks.setIdle(true);
    BlockingQueue<String> events = request(store);
    assertThat(events.take()).isEqualTo("acquired");
    String session = "SELECT id FROM information_schema.processlist WHERE user = '%s'";
    Stores.execute(url(), "KILL " + Stores.query(url(), session.formatted(database)).getFirst());
    assertThat(events.poll(1, TimeUnit.SECONDS)).isNull();

    locks.setIdle(false);

    // Well before the next of the rare checks.
    assertThat(events.poll(5, TimeUnit.SECONDS)).isEqualTo("lost");
    assertThat(events.take()).isEqualTo("acquired");
  }

  @Test
  final void aLeaderTakesANewKeyOnOneConnectionWhileAnotherSessionKeepsItsLock() throws Exception {
    Leadership leadership = leadHere();
    String lock = awaitAdvertisedLock();
    setLeaderAccount("LOCK");
    Stores.execute(url(), "KILL " + holder(lock));
    Await.until("the lock is withdrawn", () -> record().holderHint("lock").isEmpty());
    String takers =
        "SELECT DISTINCT thread_id FROM mysql.general_log"
            + " WHERE argument LIKE 'SELECT GET_LOCK%%' AND user_host LIKE '%s%%'";

    try (Connection earlier = DriverManager.getConnection(url());
        Statement statement = earlier.createStatement()) {
      statement.execute("SELECT GET_LOCK(" + lock + ", 60)");
      Stores.execute(
          url(),
          "TRUNCATE mysql.general_log",
          "SET GLOBAL log_output = 'TABLE'",
          "SET GLOBAL general_log = 1");
      setLeaderAccount("UNLOCK");
      String next = awaitAdvertisedLock();

      assertThat(next).isNotEqualTo(lock);
      assertThat(Stores.query(url(), takers.formatted(database))).containsExactly(holder(next));
      standby();
      awaitProbes(next);
    }

    assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    assertThat(firstEnd()).isEmpty();
  }

  /** The leader stays away for longer than the standby, as when it reconnects more slowly. */
  @Test
  final void aRestartOfTheDatabaseIsNoCrashOfTheLeader() throws Exception {
    Leadership leadership = leadHere();
    FencedCandidate standby = standby();
    String lock = awaitAdvertisedLock();
    awaitProbes(lock);
    setLeaderAccount("LOCK");

    server().restartWith();

    awaitProbes(lock);
    assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    assertThat(firstEnd()).isEmpty();
    assertThat(standby.led).isNotDone();
  }

  /** The leader can neither withdraw its lock there nor reconnect afterwards. */
  @Test
  final void aLockThatIsFreeOnADemotedPrimaryIsNoCrashOfTheLeader() throws Exception {
    Leadership leadership = leadHere();
    FencedCandidate standby = standby();
    String lock = awaitAdvertisedLock();
    awaitProbes(lock);
    setLeaderAccount("LOCK");

    Stores.execute(url(), "SET GLOBAL read_only = 1");
    try {
      Await.until("the leader leaves the server", () -> holder(lock).equals("null"));
      assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    } finally {
      Stores.execute(url(), "SET GLOBAL read_only = 0");
    }

    awaitProbes(lock);
    assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    assertThat(firstEnd()).isEmpty();
    assertThat(standby.led).isNotDone();
  }

  @Test
  final void aStallBeyondTheCallTimeoutKeepsTheLock() throws Exception {
    TcpProxy proxy = closing(new TcpProxy(server().port()));
    StoreTimeouts brief = new StoreTimeouts(Duration.ofSeconds(1));
    BlockingQueue<String> events = request(closing(Stores.open(url(proxy.port()), brief)));
    assertThat(events.take()).isEqualTo("acquired");

    proxy.delayBy(WATCHED);

    assertThat(events.poll(3 * WATCHED.toMillis(), TimeUnit.MILLISECONDS)).isNull();
  }

  @Test
  final void aLeaderBehindAProxyWarnsAndIsReplacedByItsLease() throws Exception {
    int port = closing(new GreetingProxy(server().port())).port();
    Process leader = startLeader(port, SHORT, true);
    // In any order. A grant is not enough: a kill would then fail the promotion.
    String warning = "Fast failover is not available: the connection goes through a proxy";
    assertThat(
            leader
                .inputReader()
                .lines()
                .filter(it -> it.equals("leads") || it.contains(warning))
                .limit(2)
                .toList())
        .hasSize(2)
        .contains("leads");
    assertThatItsLeaseReplaces(leader);
  }

  @Test
  final void aLeaderThatDidNotOptInTakesNoLockAndIsReplacedByItsLease() throws Exception {
    Stores.execute(
        url(),
        "TRUNCATE mysql.general_log",
        "SET GLOBAL log_output = 'TABLE'",
        "SET GLOBAL general_log = 1");
    Process leader = startLeader(server().port(), SHORT, false);
    awaitLine(leader, "leads");
    Stores.execute(url(), "SET GLOBAL general_log = 0");
    assertThat(Stores.query(url(), "SELECT argument FROM mysql.general_log"))
        .anyMatch(sql -> sql.contains("incumbent_election"))
        .noneMatch(sql -> sql.contains("GET_LOCK"));
    assertThatItsLeaseReplaces(leader);
  }

  private void assertThatItsLeaseReplaces(Process leader) throws Exception {
    FencedCandidate standby = standby();
    Leading.awaitQueue(standby.coordinator);
    assertThat(record().holderHint("lock")).isEmpty();

    leader.destroyForcibly();

    Leading.within(standby.led);
    assertThat(firstEnd()).contains(EndReason.EXPIRED);
  }

  private HikariDataSource pool(int size) {
    HikariDataSource pool = closing(DataSourceContract.pool(url()));
    pool.setMaximumPoolSize(size);
    return pool;
  }

  private void leadThrough(DataSource pool) throws Exception {
    Coordinator coordinator = JdbcProvider.connect(pool, ClientConfig.of("a").withTtl(LONG));
    Leading.within(closing(new FencedCandidate(coordinator, "leader", true)).led);
  }

  /** The minimum and the recommended size without fast failover. */
  @ParameterizedTest
  @ValueSource(ints = {3, 8})
  final void aSmallPoolKeepsItsConnectionsForTheApplication(int size) throws Exception {
    HikariDataSource pool = pool(size);
    leadThrough(pool);

    for (int i = 0; i < size - 2; i++) {
      Connection _ = closing(pool.getConnection());
    }

    assertThat(record().holderHint("lock")).isEmpty();
    assertThat(request(store(pool)).take()).contains("HikariCP pool of at least 9");
  }

  @Test
  final void aPoolOfUnknownSizeKeepsItsConnectionsForTheApplication() throws Exception {
    String url = url().replace("jdbc:mysql:", "jdbc:mariadb:").replace("DISABLED", "disable");
    DataSource pool = closing(new MariaDbPoolDataSource(url + "&maxPoolSize=3"));
    assertThat(request(store(pool)).take()).contains("HikariCP pool of at least 9");
  }

  @Test
  final void aLargePoolLendsAConnectionAndGetsItBackWithoutTheLock() throws Exception {
    leadThrough(pool(UserLocks.MIN_POOL_SIZE));
    String lock = awaitAdvertisedLock();
    assertThat(holder(lock)).isNotEqualTo("null");

    open.remove(open.size() - 1).close();

    Await.until("the lock is released", () -> holder(lock).equals("null"));
  }

  @Test
  final void aConnectionThatIsKeptFromThePoolIsLogged() throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
    Logger logger = Logger.getLogger(UserLocks.class.getName());
    logger.setLevel(Level.INFO);
    logger.addHandler(handler);
    open.add(() -> logger.removeHandler(handler));

    assertThat(request(store(pool(UserLocks.MIN_POOL_SIZE))).take()).isEqualTo("acquired");

    handler.flush();
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("keeps one more connection");
  }

  private JdbcLeaseStore store(DataSource pool) {
    JdbcAddress address = JdbcAddress.of(pool, Optional.empty());
    return closing(new JdbcLeaseStore(address, Stores.PATIENT, address.dialect().capabilities()));
  }

  /** Requests the store's lock, and returns what its owner is told. */
  private static BlockingQueue<String> request(JdbcLeaseStore store) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LivenessLocks locks = store.livenessLocks().orElseThrow();
    locks.onOwnLock(
        new LivenessLocks.Owner() {
          @Override
          public void acquired(long key) {
            events.add("acquired");
          }

          @Override
          public void lost() {
            events.add("lost");
          }

          @Override
          public void unavailable(String reason) {
            events.add(reason);
          }
        });
    locks.requestOwnLock();
    return events;
  }
}
