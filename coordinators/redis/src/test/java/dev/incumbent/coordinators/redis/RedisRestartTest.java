package dev.incumbent.coordinators.redis;

import static dev.incumbent.testing.Leading.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.ServerProgram;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that connect after a start of the server, and so have seen no change. */
@Tag("redis")
final class RedisRestartTest {
  private static final Duration TTL = Duration.ofSeconds(6);

  @OnRedisAndValkey
  void s2_aNewClientRespectsALeaseThatARestartHasLost(ServerProgram program) throws Exception {
    assertNoOverlap(program, false);
  }

  @OnRedisAndValkey
  void s2_aNewClientDoesNotTrustAnOldSnapshot(ServerProgram program) throws Exception {
    assertNoOverlap(program, true);
  }

  /** The leader is cut off, so that it cannot restore its record first. */
  private static void assertNoOverlap(ServerProgram program, boolean hasSnapshot) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        TcpProxy proxy = new TcpProxy(server.port());
        Coordinator old = Leading.connect(server.url(proxy.port()), TTL)) {
      if (hasSnapshot) {
        Await.answer(old.campaign(candidate("earlier").build(), _ -> {}).finished());
        Await.until(() -> holder(server).isEmpty());
        server.call("SAVE");
      }
      Leadership first = Leading.within(Leading.lead(old, "first"));
      proxy.fallSilent();
      server.crashAndRestart();
      assertThat(server.text("HGET", "incumbent:election:orders", "token"))
          .isEqualTo(hasSnapshot ? "1" : "");

      try (Coordinator started = Leading.connect(server.url(), TTL)) {
        CompletableFuture<Duration> overlap = new CompletableFuture<>();
        var _ = Leading.lead(started, "second", _ -> overlap.complete(first.remaining()));
        assertThat(Await.answer(overlap)).isZero();
      }
    }
  }

  @OnRedisAndValkey
  void aLeaderKeepsItsLeadershipThroughARestartWhileANewClientWaits(ServerProgram program)
      throws Exception {
    try (RedisServer server = RedisServer.started(program);
        Coordinator old = Leading.connect(server.url(), TTL)) {
      Leadership first = Leading.within(Leading.lead(old, "first"));
      server.crashAndRestart();
      try (Coordinator started = Leading.connect(server.url(), TTL)) {
        CompletableFuture<Leadership> second = Leading.lead(started, "second");
        Leading.awaitQueue(started);
        assertThat(first.stopSignal().cause()).isEmpty();
        assertThat(first.remaining()).isPositive();
        assertThat(holder(server)).isEqualTo("first");
        assertThat(second).isNotDone();
      }
    }
  }

  @OnRedisAndValkey
  void aSingleAttemptWaitsOnAFreshServerAndNotLater(ServerProgram program) throws Exception {
    long startNanos = System.nanoTime();
    try (RedisServer server = RedisServer.started(program)) {
      attempt(server);
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(TTL);

      long laterNanos = System.nanoTime();
      attempt(server);
      assertThat(Duration.ofNanos(System.nanoTime() - laterNanos)).isLessThan(TTL.dividedBy(2));
    }
  }

  private static void attempt(RedisServer server) throws Exception {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    try (Coordinator client = Leading.connect(server.url(), TTL)) {
      Await.answer(
          client.campaign(candidate("once").onlyIfVacant().build(), led::complete).finished());
    }
    assertThat(led).isDone();
  }

  @Test
  void neverOverestimatesTheUptime() {
    assertThat(uptime("uptime_in_seconds:5\nserver_time_usec:7250000")).hasMillis(4_250);
    assertThat(uptime("uptime_in_seconds:5")).hasSeconds(4);
    assertThat(uptime("uptime_in_seconds:0\nserver_time_usec:7999999")).isZero();
    assertThat(uptime("uptime_in_seconds:-3600")).isZero();
  }

  private static Duration uptime(String info) {
    return new RedisInfo(RedisStores.address("redis://cache", Map.of()), info).minUptime();
  }

  private static CampaignConfig.Builder candidate(String name) {
    return CampaignConfig.of(ORDERS, new CandidateName(name));
  }

  private static String holder(RedisServer server) {
    return server.text("HGET", "incumbent:election:orders", "holder");
  }
}
