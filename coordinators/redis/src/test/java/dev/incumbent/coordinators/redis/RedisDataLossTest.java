package dev.incumbent.coordinators.redis;

import static dev.incumbent.coordinators.redis.RedisStores.ORDERS;
import static dev.incumbent.coordinators.redis.RedisStores.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts without persistence, {@code FLUSHALL}, and failovers by real Sentinels. */
@Tag("redis")
final class RedisDataLossTest {
  private final List<Leadership> leaderships = new CopyOnWriteArrayList<>();
  private final List<Leadership> overlapping = new CopyOnWriteArrayList<>();

  private static Coordinator connect(String uri) {
    return Coordinators.connect(uri, ClientConfig.ofThisProcess());
  }

  private Candidacy campaign(Coordinator coordinator, String name) {
    return coordinator.campaign(
        CampaignConfig.of(ORDERS, new CandidateName(name)).build(),
        leadership -> {
          leaderships.stream().filter(it -> !it.remaining().isZero()).forEach(overlapping::add);
          leaderships.add(leadership);
          leadership.stopSignal().await();
        });
  }

  private void awaitLeader(String name) {
    Await.until(
        name + " leads",
        () ->
            leaderships.stream()
                .anyMatch(it -> it.candidate().value().equals(name) && !it.remaining().isZero()));
  }

  private void assertOneAtATimeWithGrowingTokens() {
    assertThat(overlapping).isEmpty();
    assertThat(leaderships).map(Leadership::token).isSorted().doesNotHaveDuplicates();
    assertThat(leaderships.stream().map(Leadership::space).distinct()).hasSize(1);
  }

  @OnRedisAndValkey
  void electsAgainAfterARestartThatLosesEverything(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        Coordinator coordinator = connect(server.url())) {
      campaign(coordinator, "first");
      awaitLeader("first");
      server.stop();
      Await.until("the lease expires", () -> leaderships.getFirst().remaining().isZero());
      server.start();
      awaitLeader("first");
      assertThat(leaderships).hasSizeGreaterThan(1);
      assertOneAtATimeWithGrowingTokens();
    }
  }

  @Test
  void keepsItsIdWhicheverClientArrivesFirstAfterALoss() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        RedisLeaseStore running = RedisStores.open(server.url());
        RedisLeaseStore started = RedisStores.open(server.url());
        RedisLeaseStore aliased =
            RedisStores.open(server.url().replace("127.0.0.1", "localhost"))) {
      String id = running.clusterId();
      assertThat(aliased.clusterId()).isEqualTo(id);
      server.call("FLUSHALL");
      assertThat(started.clusterId()).isEqualTo(id);
      server.call("FLUSHALL");
      assertThat(aliased.compareAndSet(ORDERS, 0, record(1))).isTrue();
      assertThat(server.text("GET", "incumbent:id")).isEqualTo(id);
    }
  }

  @Test
  void rejectsRecordsOfAnotherId() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        RedisLeaseStore store = RedisStores.open(server.url())) {
      String id = store.clusterId();
      server.call("SET", "incumbent:id", "another");
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 0, record(1)))
          .isInstanceOf(LeadershipLostException.class);
      assertThatThrownBy(() -> store.read(ORDERS)).hasMessageContaining("SET incumbent:id " + id);
      server.call("SET", "incumbent:id", id);
      assertThat(store.read(ORDERS)).isEmpty();
    }
  }

  @OnRedisAndValkey
  void grantsNoTokenTwiceWhenAFailoverLosesTheGrant(ServerProgram program) throws Exception {
    try (SentinelGroup group = new SentinelGroup(program);
        Coordinator one = connect(group.url(""));
        Coordinator two = connect(group.url(""))) {
      Candidacy first = campaign(one, "first");
      awaitLeader("first");
      group.cutReplication();
      Candidacy second = campaign(two, "second");
      first.close();
      awaitLeader("second");
      group.failOver();
      assertThat(group.replica().text("HGET", "incumbent:election:orders", "holder"))
          .isEqualTo("first");
      campaign(two, "third");
      second.close();
      awaitLeader("third");
      assertOneAtATimeWithGrowingTokens();
    }
  }

  @Test
  void followsTheSentinelsWhileTheOldPrimaryStillRuns() throws Exception {
    try (SentinelGroup group = new SentinelGroup(ServerProgram.REDIS);
        RedisLeaseStore store = RedisStores.open(group.url(""))) {
      Optional<String> before = store.sight(ORDERS).server();
      // The first Sentinel then stays outdated, and the old primary is never demoted.
      RedisServer outdated = group.sentinels().get(0);
      outdated.call("SENTINEL", "REMOVE", "main");
      try (RedisServer unrelated = RedisServer.started(ServerProgram.REDIS)) {
        outdated.call("SENTINEL", "MONITOR", "main", "127.0.0.1", unrelated.port(), 2);
        group.primary().call("ACL", "SETUSER", "default", "-slaveof", "-replicaof");
        group.sentinels().get(1).call("SENTINEL", "FAILOVER", "main");
        group.awaitPromotion();
        Await.until("the store uses the new primary", () -> uses(store, group.replica()));
        assertThat(store.compareAndSet(ORDERS, 0, record(1), before)).isFalse();
        assertThat(group.primary().text("INFO")).contains("role:master");
      }
    }
  }

  @Test
  void keepsTheHighestEpochUntilEverySentinelHasBeenReset() throws Exception {
    try (RedisServer old = RedisServer.started(ServerProgram.REDIS);
        RedisServer promoted = RedisServer.started(ServerProgram.REDIS);
        RedisServer outdated = sentinel(old, 0);
        RedisServer current = sentinel(promoted, 1);
        RedisLeaseStore store =
            RedisStores.open(
                "redis://:%s@127.0.0.1:%d,127.0.0.1:%d?sentinel=main"
                    .formatted(RedisServer.PASSWORD, outdated.port(), current.port()))) {
      Await.until("the store uses the new primary", () -> uses(store, promoted));
      current.call("SENTINEL", "REMOVE", "main");
      long before = commandsProcessed(outdated);
      Await.until(
          "the outdated Sentinel has been polled ten more times",
          () -> {
            assertThat(uses(store, old)).isFalse();
            return commandsProcessed(outdated) > before + 20;
          });
      current.call("SENTINEL", "MONITOR", "main", "127.0.0.1", old.port(), 3);
      Await.until("the store follows the reset Sentinels", () -> uses(store, old));
    }
  }

  private static RedisServer sentinel(RedisServer primary, int epoch) throws Exception {
    return RedisServer.started(
        ServerProgram.REDIS,
        "sentinel monitor main 127.0.0.1 " + primary.port() + " 3",
        "sentinel config-epoch main " + epoch,
        "sentinel current-epoch " + epoch);
  }

  /** Subtracts the two commands of each connection that this method opens. */
  private static long commandsProcessed(RedisServer server) {
    String stats = server.text("INFO", "stats");
    return stat(stats, "total_commands_processed") - 2 * stat(stats, "total_connections_received");
  }

  private static long stat(String stats, String name) {
    return Long.parseLong(stats.replaceFirst("(?s).*" + name + ":(\\d+).*", "$1"));
  }

  private static boolean uses(RedisLeaseStore store, RedisServer expected) {
    try {
      String server = store.sight(ORDERS).server().orElseThrow();
      return expected.text("INFO").contains("master_replid:" + server);
    } catch (IncumbentException _) {
      return false;
    }
  }

  @Test
  void reportsSentinelMistakesAndToleratesADeadSentinel() throws Exception {
    try (SentinelGroup group = new SentinelGroup(ServerProgram.REDIS)) {
      String uri = group.url("");
      assertDenied("redis://127.0.0.1:" + group.sentinels().getFirst().port(), "is a Sentinel");
      assertDenied(uri.replace("=main", "=other"), "not a Sentinel that monitors 'other'");
      group.sentinels().forEach(it -> it.call("ACL", "SETUSER", "default", ">sentinel-secret"));
      assertDenied(uri, "INCUMBENT_REDIS_SENTINEL_PASSWORD");
      group.sentinels().getFirst().close();
      try (RedisLeaseStore store =
          RedisStores.open(uri, Map.of("INCUMBENT_REDIS_SENTINEL_PASSWORD", "sentinel-secret"))) {
        assertThat(store.read(ORDERS)).isEmpty();
      }
    }
  }

  private static void assertDenied(String uri, String expected) {
    try (RedisLeaseStore store = RedisStores.open(uri)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining(expected);
    }
  }
}
