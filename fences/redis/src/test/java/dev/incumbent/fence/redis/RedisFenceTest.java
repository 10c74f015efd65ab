package dev.incumbent.fence.redis;

import static dev.incumbent.fence.redis.RedisScope.SPACE;
import static dev.incumbent.fence.redis.RedisScope.claim;
import static dev.incumbent.fence.redis.RedisScope.claimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.coordinators.redis.OnRedisAndValkey;
import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("redis")
final class RedisFenceTest {
  private static final Duration PLENTY = Duration.ofMinutes(1);

  /** The rules on the fence's page. */
  private static final String WRITER = "~orders:* +info +select +eval +evalsha +time +hmget +hset";

  private static RedisFence created(String url) {
    RedisFence fence = RedisFence.of(url + "/orders");
    fence.create(SPACE);
    return fence;
  }

  @OnRedisAndValkey
  void runsCommandsAndScriptsAndReturnsTheirReplies(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        RedisFence fence = created(server.url())) {
      FencedRedis redis = claimed(fence, 1);
      byte[] binary = {0, -1, '\r', '\n'};
      assertThat(redis.call("SET", "a'); --", binary).text()).contains("OK");
      assertThat(redis.call("GET", "a'); --").bytes().orElseThrow()).isEqualTo(binary);
      assertThat(redis.call("GET", "missing").text()).isEmpty();
      assertThat(redis.call("INCRBY", "n", 41).integer()).isEqualTo(41);
      assertThat(redis.call("MGET", "missing", "n").list())
          .map(it -> it.text().orElse("nil"))
          .containsExactly("nil", "41");
      assertThat(redis.call("RPUSH", Collections.nCopies(3_000, "x").toArray()).integer())
          .isEqualTo(2_999);
      String lua = "return {#KEYS, #ARGV, redis.call('INCRBY', KEYS[1], ARGV[1])} -- comment";
      assertThat(redis.script(lua, List.of("n"), List.of(1))).hasToString("[1, 1, 42]");
      assertThat(redis.script("", List.of(), List.of()).text()).isEmpty();
      assertThatThrownBy(() -> redis.call("GET", "n").integer())
          .hasMessageContaining("not an integer");
      server.call("SCRIPT", "FLUSH");
      claimed(fence, 2);
      assertThatThrownBy(() -> redis.script(lua, List.of("n"), List.of(1)))
          .isInstanceOf(StaleTokenException.class);
      assertThat(server.text("GET", "n")).isEqualTo("42");
    }
  }

  @OnRedisAndValkey
  void reportsWhetherAFailedCallMayHaveWritten(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program);
        RedisFence fence = created(server.url())) {
      FencedRedis redis = claimed(fence, 1);
      String halfway = "redis.call('SET', 'a', 'text')\nredis.call('INCR', 'a')";
      assertThatThrownBy(() -> redis.script(halfway, List.of(), List.of()))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("not an integer");
      assertThatThrownBy(
              () -> redis.script("return redis.error_reply('NOSCRIPT x')", List.of(), List.of()))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(() -> redis.script("\nnot lua", List.of(), List.of()))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("user_script:2");
      assertThatThrownBy(() -> redis.call("LPUSH", "a", "x"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("WRONGTYPE");
      assertThatThrownBy(() -> redis.call("NOSUCH")).isInstanceOf(RejectedException.class);
      assertThatThrownBy(() -> redis.call("SET", "a", List.of())).hasMessageContaining("a String");
      assertThatThrownBy(() -> redis.call("DEL", Collections.nCopies(3_001, "x").toArray()))
          .hasMessageContaining("at most 3000");
    }
  }

  /** A socket's timeout covers only reads. */
  @OnRedisAndValkey
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStalledUploadEndsAtTheFencesTimeout(ServerProgram program) throws Exception {
    var settings = new FenceSettings(Map.of(), Map.of(), Duration.ofSeconds(3));
    try (RedisServer server = RedisServer.started(program);
        RedisFence direct = created(server.url());
        TcpProxy proxy = new TcpProxy(server.port());
        RedisFence fence = RedisFence.of(server.url(proxy.port()) + "/orders", settings)) {
      direct.claim(claim(1));
      FencedRedis redis = claimed(fence, 1);
      proxy.delayBy(Duration.ofMinutes(3));

      assertThatThrownBy(() -> redis.call("SET", "large", new byte[16 << 20]))
          .isInstanceOf(OutcomeUnknownException.class);
    }
  }

  @OnRedisAndValkey
  void claimsAndDeletesOnAFullServer(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program, "maxmemory 1");
        RedisFence fence = created(server.url())) {
      FencedRedis redis = claimed(fence, 1);
      assertThatThrownBy(() -> redis.call("SET", "a", "b"))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("OOM");
      assertThat(redis.call("DEL", "a").integer()).isZero();
    }
  }

  @OnRedisAndValkey
  void rejectsAnEvictingServer(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program, "maxmemory-policy allkeys-lfu");
        RedisFence fence = RedisFence.of(server.url() + "/orders")) {
      assertThatThrownBy(() -> fence.create(SPACE))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("allkeys-lfu");
      server.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
      fence.create(SPACE);
      server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random");
      Await.until("the change is noticed", () -> catchThrowable(fence::rehearse) != null);
      assertThatThrownBy(() -> fence.claim(claim(1))).hasMessageContaining("allkeys-random");
    }
  }

  @OnRedisAndValkey
  void needsOnlyTheDocumentedPermissions(ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program, "user app on >secret " + WRITER);
        RedisFence fence = created("redis://app:secret@127.0.0.1:" + server.port() + "/1")) {
      FencedRedis redis = claimed(fence, 1);
      assertThat(redis.call("HSET", "orders:state", "a", "b").integer()).isOne();
      assertThatThrownBy(() -> redis.call("HSET", "other", "a", "b"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("lacks a permission");
    }
  }

  @Test
  void replacesAKeyWithBoundedContent() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        RedisFence fence = created(server.url())) {
      WriterIdentity writer = WriterIdentity.of(claim(1));
      fence.claim(claim(1));
      fence.replace(writer, "report", zeros(16 << 20));
      assertThatThrownBy(() -> fence.replace(writer, "report", zeros((16 << 20) + 1)))
          .hasMessageContaining("16 MiB");
      assertThatThrownBy(() -> fence.replace(writer, "orders:incumbent-fence", zeros(1)))
          .hasMessageContaining("belongs to a fence");
      fence.claim(claim(2));
      assertThatThrownBy(() -> fence.replace(writer, "report", zeros(1)))
          .isInstanceOf(StaleTokenException.class);
      assertThat(server.call("STRLEN", "report")).isEqualTo(16L << 20);
    }
  }

  private static InputStream zeros(int count) {
    return new ByteArrayInputStream(new byte[count]);
  }

  @Test
  void comparesTheLargestTokensExactly() throws Exception {
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        RedisFence fence = created(server.url())) {
      FencedRedis old = claimed(fence, FencingToken.MAX_VALUE - 1);
      claimed(fence, FencingToken.MAX_VALUE).call("PING");
      assertThatThrownBy(() -> old.call("PING")).isInstanceOf(StaleTokenException.class);
      assertThat(fence.findState().orElseThrow().token()).isEqualTo(FencingToken.MAX_VALUE);
    }
  }

  @Test
  void createsShowsAndMovesByUri() throws Exception {
    FenceSettings settings = FenceSettings.of(Map.of()).with(FenceSettings.SCOPE, "orders");
    TokenSpace other = new TokenSpace("cluster-2", SPACE.election());
    try (RedisServer server = RedisServer.started(ServerProgram.REDIS);
        ManagedFence fence = Fences.open(server.url(), settings)) {
      assertThat(fence.findState()).isEmpty();
      assertThatThrownBy(() -> fence.move(other, OptionalLong.empty(), PLENTY))
          .hasMessageContaining("incumbent fence create");
      assertThat(fence.create(SPACE)).isTrue();
      FencedRedis old = claimed((RedisFence) fence, 5);
      assertThat(fence.create(SPACE)).isFalse();
      assertThatThrownBy(() -> fence.create(other)).isInstanceOf(RejectedException.class);
      assertThat(fence.findState().orElseThrow().claimedAt()).isPresent();
      assertThatThrownBy(() -> fence.move(other, OptionalLong.of(5), PLENTY))
          .isInstanceOf(RejectedException.class);
      assertThat(fence.move(other, OptionalLong.empty(), PLENTY)).isEqualTo(6);
      assertThat(fence.move(other, OptionalLong.of(6), PLENTY)).isEqualTo(6);
      assertThat(fence.findState().orElseThrow().isMovedTo(other, 6)).isTrue();
      assertThatThrownBy(() -> old.call("PING")).isInstanceOf(RejectedException.class);
      assertThatThrownBy(() -> Fences.open(server.url() + "/another", settings))
          .hasMessageContaining("exactly one scope");
      assertThatThrownBy(() -> RedisFence.of(server.url()))
          .hasMessageContaining("exactly one scope")
          .hasMessageNotContaining(RedisServer.PASSWORD);
    }
  }
}
