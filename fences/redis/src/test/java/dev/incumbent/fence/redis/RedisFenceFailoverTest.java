package dev.incumbent.fence.redis;

import static dev.incumbent.fence.redis.RedisScope.SPACE;
import static dev.incumbent.fence.redis.RedisScope.claim;
import static dev.incumbent.fence.redis.RedisScope.claimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.coordinators.redis.OnRedisAndValkey;
import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.coordinators.redis.SentinelGroup;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.InputStream;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failovers by real Sentinels, and restarts, that lose a claim. */
@Tag("redis")
final class RedisFenceFailoverTest {
  private static void awaitReachable(RedisFence fence) {
    Await.until("the fence is reachable", () -> catchThrowable(fence::rehearse) == null);
  }

  /** Claim 6 was acknowledged and is lost, so the fence has token 5 again. */
  private static void assertOnlyANewClaimWrites(
      RedisFence fence, FencedRedis five, FencedRedis six, RedisServer server) {
    awaitReachable(fence);
    assertThat(fence.findState().orElseThrow().token()).isEqualTo(5);
    assertThatThrownBy(() -> fence.claim(claim(5))).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> five.call("RPUSH", "log", 5))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageContaining("failover");
    assertThatThrownBy(() -> six.call("RPUSH", "log", 6))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(claimed(fence, 7).call("RPUSH", "log", 7).integer()).isOne();
    assertThat(server.text("LINDEX", "log", 0)).isEqualTo("7");
  }

  @OnRedisAndValkey
  void rejectsTheStaleTokenAfterAFailoverThatLosesAClaim(ServerProgram program) throws Exception {
    try (SentinelGroup group = new SentinelGroup(program);
        RedisFence fence = RedisFence.of(group.url("/orders"))) {
      fence.create(SPACE);
      FencedRedis five = claimed(fence, 5);
      group.cutReplication();
      FencedRedis six = claimed(fence, 6);
      group.failOver();
      assertOnlyANewClaimWrites(fence, five, six, group.replica());
    }
  }

  @OnRedisAndValkey
  void rejectsTheStaleTokenAfterARestartFromASnapshot(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        RedisServer replica = RedisServer.started(program);
        RedisFence fence = RedisFence.of(server.url() + "/orders")) {
      // Only with a replica does the snapshot contain the replication id.
      replica.follow(server.port());
      fence.create(SPACE);
      FencedRedis five = claimed(fence, 5);
      // The primary reaps the process of the full sync only after the replica has reported it.
      Await.until("the sync ends", () -> server.text("INFO").contains("rdb_bgsave_in_progress:0"));
      server.call("SAVE");
      FencedRedis six = claimed(fence, 6);
      server.restart();
      assertOnlyANewClaimWrites(fence, five, six, server);
    }
  }

  @OnRedisAndValkey
  void leaderWritesAgainAfterAFailover(ServerProgram program) throws Exception {
    try (SentinelGroup group = new SentinelGroup(program);
        RedisFence fence = RedisFence.of(group.url("/orders"));
        Coordinator coordinator = connect(group.url(""))) {
      lead(coordinator, fence, group.primary());
      long before = awaitWriteAbove(0, group.primary());
      group.cutReplication();
      group.failOver();
      awaitWriteAbove(before, group.replica());
    }
  }

  /** The coordinator keeps the leadership alive, so only the fence can end it. */
  @Test
  void leaderWritesAgainAfterOnlyTheFenceRestarts() throws Exception {
    try (RedisServer elections = RedisServer.started(ServerProgram.REDIS);
        RedisServer data = RedisServer.started(ServerProgram.REDIS, "appendonly yes");
        RedisFence fence = RedisFence.of(data.url() + "/orders");
        Coordinator coordinator = connect(elections.url())) {
      lead(coordinator, fence, elections);
      long before = awaitWriteAbove(0, data);
      data.restart();
      awaitWriteAbove(before, data);
    }
  }

  @Test
  void leaderWritesAgainOnceAFlushedFenceIsCreatedAgain() throws Exception {
    try (RedisServer elections = RedisServer.started(ServerProgram.REDIS);
        RedisServer data = RedisServer.started(ServerProgram.REDIS);
        RedisFence fence = RedisFence.of(data.url() + "/orders");
        Coordinator coordinator = connect(elections.url())) {
      lead(coordinator, fence, elections);
      long before = awaitWriteAbove(0, data);
      TokenSpace space = fence.findState().orElseThrow().space();
      data.call("FLUSHALL");
      assertThat(fence.create(space)).isTrue();
      awaitWriteAbove(before, data);
    }
  }

  /** No client remembers the last token, but the id is the same and the fence raises the floor. */
  @Test
  void newProcessWritesAfterTheCoordinatorLostEverything() throws Exception {
    try (RedisServer elections = RedisServer.started(ServerProgram.REDIS);
        RedisServer data = RedisServer.started(ServerProgram.REDIS);
        RedisFence fence = RedisFence.of(data.url() + "/orders")) {
      long token = 0;
      for (int run = 0; run < 2; run++) {
        try (Coordinator coordinator = connect(elections.url())) {
          lead(coordinator, fence, elections);
          token = awaitWriteAbove(token, data);
        }
        elections.restart();
      }
    }
  }

  @Test
  void s3_aStaleReplacementEndsTheLeadership() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        RedisFence fence = RedisFence.of(server.url() + "/orders");
        Coordinator coordinator = connect(server.url())) {
      Candidacy candidacy =
          coordinator.campaign(
              CampaignConfig.of(SPACE.election(), new CandidateName("a")).build(),
              leadership -> leadership.stopSignal().await());
      Await.until("it leads", () -> candidacy.findLeadership().isPresent());
      Leadership leader = candidacy.findLeadership().orElseThrow();
      fence.create(leader.space());
      fence.move(
          leader.space(), OptionalLong.of(leader.token().value() + 1), Duration.ofMinutes(1));

      assertThatThrownBy(() ->
              fence.replace(WriterIdentity.of(leader), "report", InputStream.nullInputStream()))
          .isInstanceOf(StaleTokenException.class);

      assertThat(leader.stopSignal().cause()).isPresent();
    }
  }

  private static Coordinator connect(String uri) {
    return Coordinators.connect(uri, ClientConfig.ofThisProcess());
  }

  private static void lead(Coordinator coordinator, RedisFence fence, RedisServer elections) {
    Await.until("there is an id", () -> !elections.text("GET", "incumbent:id").isEmpty());
    fence.create(new TokenSpace(elections.text("GET", "incumbent:id"), SPACE.election()));
    var _ =
        coordinator.campaign(
            CampaignConfig.of(SPACE.election(), new CandidateName("a")).fencedBy(fence).build(),
            leadership -> writeUntilStopped(fence, leadership));
  }

  private static void writeUntilStopped(RedisFence fence, Leadership leadership)
      throws InterruptedException {
    while (!leadership.stopSignal().await(Duration.ofMillis(50))) {
      try {
        fence.as(leadership).call("SET", "writer", leadership.token().value());
      } catch (IncumbentException _) {
        // Also hides the fence's rejection, as a scheduler does.
      }
    }
  }

  private static long awaitWriteAbove(long token, RedisServer server) {
    Await.until("a token above " + token + " writes", () -> lastWriter(server) > token);
    return lastWriter(server);
  }

  private static long lastWriter(RedisServer server) {
    return Long.parseLong("0" + server.text("GET", "writer"));
  }
}
