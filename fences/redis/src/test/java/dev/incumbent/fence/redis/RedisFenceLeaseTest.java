package dev.incumbent.fence.redis;

import static dev.incumbent.fence.redis.RedisScope.SPACE;
import static dev.incumbent.fence.redis.RedisScope.claim;
import static dev.incumbent.fence.redis.RedisScope.claimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.ServerProgram;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lease that ends after a write has started, but before its script has run. */
@Tag("redis")
final class RedisFenceLeaseTest {
  private RedisServer server;
  private RedisFence fence;

  @BeforeEach
  void open() throws Exception {
    server = RedisServer.started(ServerProgram.REDIS);
    fence = RedisFence.of(server.url() + "/orders");
    fence.create(SPACE);
    var _ = claimed(fence, 1);
  }

  @AfterEach
  void close() {
    fence.close();
    server.close();
  }

  private static WriterIdentity writerWhile(BooleanSupplier isValid) {
    return new WriterIdentity(
        SPACE,
        claim(1).token(),
        claim(1).grant(),
        () -> isValid.getAsBoolean() ? Duration.ofMinutes(1) : Duration.ZERO);
  }

  /** The lease is valid only when the write starts. */
  private void assertLostDuringTheLookup(TcpProxy sentinel) {
    AtomicInteger checks = new AtomicInteger();
    WriterIdentity writer = writerWhile(() -> checks.incrementAndGet() == 1);
    try (RedisFence looking =
        RedisFence.of(server.url(sentinel.port()) + "/orders?sentinel=main")) {
      assertThatThrownBy(() -> looking.as(writer).call("SET", "cursor", 7))
          .isInstanceOf(LeadershipLostException.class);
    }
    assertThat(server.text("GET", "cursor")).isEmpty();
  }

  @Test
  void sendsNothingAfterASlowSentinelLookup() throws Exception {
    String monitor = "sentinel monitor main 127.0.0.1 " + server.port() + " 1";
    try (RedisServer sentinel = RedisServer.started(ServerProgram.REDIS, monitor);
        TcpProxy slow = new TcpProxy(sentinel.port())) {
      slow.delayBy(Duration.ofMillis(100));
      assertLostDuringTheLookup(slow);
    }
  }

  @Test
  void stopsWaitingForASilentSentinel() throws Exception {
    try (TcpProxy silent = new TcpProxy(server.port())) {
      silent.fallSilent();
      assertLostDuringTheLookup(silent);
    }
  }

  @Test
  void doesNotUploadAMissingScript() {
    server.call("CONFIG", "RESETSTAT");
    WriterIdentity writer =
        writerWhile(() -> !server.text("INFO", "errorstats").contains("NOSCRIPT"));

    assertThatThrownBy(() -> fence.as(writer).call("SET", "cursor", 7))
        .isInstanceOfAny(LeadershipLostException.class, OutcomeUnknownException.class);

    assertThat(server.text("GET", "cursor")).isEmpty();
  }
}
