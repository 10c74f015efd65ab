package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** L-1 with advisory locks. The end's reason shows whether the lock or the lease decided. */
@Tag("postgresql")
@Timeout(180)
@Isolated("a leader has to reconnect within the grace period")
final class PostgresFastFailoverTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofSeconds(4);

  /** Many grace periods, and longer than a standby pauses after a failed call. */
  private static final Duration WATCHED = Duration.ofSeconds(2);

  private static PostgresServer server;

  private final String database = "e" + UUID.randomUUID().toString().replace('-', '_');
  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @BeforeEach
  void createDatabase() throws Exception {
    Stores.execute(server.url(), "CREATE DATABASE " + database);
  }

  @AfterEach
  void close() throws Exception {
    for (int i = open.size() - 1; i >= 0; i--) {
      open.get(i).close();
    }
  }

  private String url(int port, String application) {
    return server.url(port).replace("/postgres?", "/" + database + "?")
        + "&ApplicationName="
        + application;
  }

  private String url(String application) {
    return url(server.port(), application);
  }

  private FencedCandidate candidate(String url, String name) {
    FencedCandidate candidate = new FencedCandidate(url, name, LONG, true);
    open.add(candidate);
    return candidate;
  }

  /** Returns what it has logged until it leads. */
  private String startLeader(String url, Duration ttl, boolean fast) throws Exception {
    Process process = FencedCandidate.start(url, ttl, fast);
    open.add(() -> process.destroyForcibly().waitFor());
    BufferedReader output = process.inputReader();
    StringBuilder log = new StringBuilder();
    for (String line = output.readLine(); !"leads".equals(line); line = output.readLine()) {
      assertThat(line).as("the leader's output: %s", log).isNotNull();
      log.append(line).append('\n');
    }
    return log.toString();
  }

  private void killLeader() throws Exception {
    open.get(open.size() - 2).close();
  }

  private RecordState record() {
    try (JdbcLeaseStore store = Stores.open(url("test"))) {
      return RecordState.decode(Leading.ORDERS, store.read(Leading.ORDERS).orElseThrow().body());
    }
  }

  private Optional<EndReason> firstEnd() {
    return record().endOf(new FencingToken(1));
  }

  /** Until the standby has probed at least twice, so that it has seen the lock held. */
  private void awaitProbes() {
    Set<String> probes = new HashSet<>();
    Await.until(
        "the standby probes the lock",
        () -> {
          probes.addAll(
              Stores.query(
                  url("test"),
                  "SELECT query_start FROM pg_stat_activity WHERE datname = current_database()"
                      + " AND pid <> pg_backend_pid() AND query LIKE '%lock_shared%'"));
          return probes.size() > 2;
        });
  }

  private void terminate(String condition) throws Exception {
    assertThat(
            Stores.query(
                url("test"),
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                    + " WHERE datname = current_database() AND application_name = 'leader' AND "
                    + condition))
        .contains("t");
  }

  @Test
  void l1_aKilledLeaderIsReplacedLongBeforeItsLeaseEnds() throws Exception {
    startLeader(url("leader"), LONG, true);
    FencedCandidate standby = candidate(url("standby"), "standby");
    awaitProbes();

    killLeader();

    assertThat(Await.answer(standby.led).token().value()).isEqualTo(2);
    assertThat(standby.claimed).containsExactly(2L);
    assertThat(firstEnd()).contains(EndReason.CRASHED);
  }

  @Test
  void aLiveLeaderWhoseConnectionsWereResetKeepsLeading() throws Exception {
    Leadership leadership = Leading.within(candidate(url("leader"), "leader").led);
    FencedCandidate standby = candidate(url("standby"), "standby");

    for (String which :
        List.of("pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory')", "true")) {
      awaitProbes();
      terminate(which);
      assertThat(leadership.stopSignal().await(WATCHED)).as(which).isFalse();
    }

    assertThat(standby.led).isNotDone();
    Await.until("the lock is advertised again", () -> record().holderHint("lock").isPresent());
  }

  @Test
  void aClientTakesANewKeyWhileItsHalfOpenSessionKeepsTheOldOne() throws Exception {
    TcpProxy proxy = new TcpProxy(server.port());
    open.add(proxy);
    JdbcLeaseStore store =
        Stores.open(url(proxy.port(), "leader"), new StoreTimeouts(Duration.ofSeconds(3)));
    open.add(store);
    BlockingQueue<OptionalLong> keys = new LinkedBlockingQueue<>();
    store.livenessLocks().orElseThrow().onOwnLock(new KeyRecorder(keys));
    store.onChange(_ -> {});
    long old = keys.take().orElseThrow();

    proxy.strandConnections();

    assertThat(keys.take()).isEmpty();
    Await.until("it holds a lock again", () -> !keys.isEmpty());
    long next = keys.take().orElseThrow();
    assertThat(next).isNotEqualTo(old);
    try (JdbcLeaseStore standby = Stores.open(url("standby"))) {
      assertThat(standby.livenessLocks().orElseThrow().probe(Set.of(old, next)).held()).hasSize(2);
    }
  }

  private record KeyRecorder(BlockingQueue<OptionalLong> keys) implements LivenessLocks.Owner {
    @Override
    public void acquired(long key) {
      keys.add(OptionalLong.of(key));
    }

    @Override
    public void lost() {
      keys.add(OptionalLong.empty());
    }

    @Override
    public void unavailable(String reason) {
      lost();
    }
  }

  /** The leader stays away for longer than the standby, as when it reconnects more slowly. */
  @Test
  void aRestartOfTheDatabaseIsNoCrashOfTheLeader() throws Exception {
    Stores.execute(server.url(), "CREATE ROLE " + database + " LOGIN SUPERUSER");
    String own = url("leader").replace("user=postgres", "user=" + database);
    Leadership leadership = Leading.within(candidate(own, "leader").led);
    FencedCandidate standby = candidate(url("standby"), "standby");
    awaitProbes();
    Stores.execute(server.url(), "ALTER ROLE " + database + " NOLOGIN", "CHECKPOINT");

    server.restart();

    awaitProbes();
    assertThat(leadership.stopSignal().await(WATCHED)).isFalse();
    assertThat(firstEnd()).isEmpty();
    assertThat(standby.led).isNotDone();
    Stores.execute(server.url(), "ALTER ROLE " + database + " LOGIN");
  }

  @Test
  void aLeaderBehindATransactionPoolerWarnsAndIsReplacedByItsLease() throws Exception {
    PgBouncer pooler = PgBouncer.before(server.port());
    open.add(pooler);
    String log = startLeader(url(pooler.port(), "leader"), SHORT, true);
    FencedCandidate standby = candidate(url("standby"), "standby");
    Leading.awaitQueue(standby.coordinator);

    killLeader();

    Leading.within(standby.led);
    assertThat(firstEnd()).contains(EndReason.EXPIRED);
    assertThat(log)
        .contains("Fast failover is not available: the connection goes through a pooler");
  }

  @Test
  void aLeaderThatDidNotOptInIsReplacedByItsLease() throws Exception {
    startLeader(url("leader"), SHORT, false);
    FencedCandidate standby = candidate(url("standby"), "standby");
    Leading.awaitQueue(standby.coordinator);
    assertThat(record().holderHint("lock")).isEmpty();

    killLeader();

    Leading.within(standby.led);
    assertThat(firstEnd()).contains(EndReason.EXPIRED);
  }
}
