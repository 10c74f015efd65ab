package dev.incumbent.fence.redis;

import dev.incumbent.coordinators.redis.RedisConnections;
import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.store.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import redis.clients.jedis.Connection;

/** A created fence, whose effects are the fields of a hash of counters. */
final class RedisScope {
  static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName("orders"));

  private final String scope = UUID.randomUUID().toString();
  private final String data = scope + ":effects";
  private final RedisServer server;
  private final TcpProxy proxy;
  private final RedisFence fence;
  private final RedisFence proxied;
  private final Connection reader;
  private volatile boolean obstructed;

  RedisScope(RedisServer server) throws IOException {
    this.server = server;
    proxy = new TcpProxy(server.port());
    fence = RedisFence.of(server.url() + "/" + scope);
    proxied = RedisFence.of(server.url(proxy.port()) + "/" + scope);
    reader = server.connect();
    fence.create(SPACE);
  }

  static Claim claim(long token) {
    return new Claim(
        SPACE, new FencingToken(token), new GrantId(1, token), () -> Duration.ofMinutes(1));
  }

  /** Claims, and returns the writer. */
  static FencedRedis claimed(RedisFence fence, long token) {
    fence.claim(claim(token));
    return fence.as(WriterIdentity.of(claim(token)));
  }

  FenceUnderTest underTest() {
    return FenceUnderTest.of(SPACE, () -> obstructed ? proxied : fence, this::write, this::effects)
        .endsStaleLeaderships(
            (leader, effect, _) -> fence.as(leader).call("HINCRBY", data, effect, 1))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, _) ->
            fence.as(WriterIdentity.of(leader)).call("HINCRBY", data, effect, 1))
        .waitsForSlowWrites((writer, effect) -> {
          proxy.delayBy(Duration.ofMillis(100));
          proxied.as(WriterIdentity.of(writer)).call("HINCRBY", data, effect, 1);
        })
        .abandonsUnansweredWrites((writer, effect) -> {
          proxy.swallowRepliesTo(effect);
          proxied.as(WriterIdentity.of(writer)).call("HINCRBY", data, effect, 1);
        })
        .misconfiguredBy(() -> {
          server.call("DEL", scope + ":incumbent-fence");
          return fence;
        })
        .splitWrites(this::checkThenWrite)
        .lostBy(() -> server.call("DEL", scope + ":incumbent-fence"))
        .obstructedBy(this::obstruct)
        .losesWriteReplies(
            this::writeLosingReply, effect -> Long.parseLong(server.text("HGET", data, effect)))
        .losesClaimReplies(this::losingClaimReply)
        .clearedBy(() -> server.call("DEL", data))
        .closedBy(this::close);
  }

  private void write(Claim writer, String effect) {
    fence.as(WriterIdentity.of(writer)).call("HINCRBY", data, effect, 1);
  }

  /** The control: the same check, and then a plain write. */
  private void checkThenWrite(Claim writer, String effect) {
    fence.as(WriterIdentity.of(writer)).call("PING");
    server.call("HINCRBY", data, effect, 1);
  }

  private synchronized Set<String> effects() {
    return new HashSet<>(RedisConnections.texts(RedisServer.send(reader, "HKEYS", data)));
  }

  private Step obstruct() {
    obstructed = true;
    proxy.fallSilent();
    return proxy::mend;
  }

  private void writeLosingReply(Claim writer, String effect) {
    // Caches the script, so that the request whose reply is lost takes effect.
    proxied.as(WriterIdentity.of(writer)).call("PING");
    proxy.swallowRepliesTo(effect);
    proxied.as(WriterIdentity.of(writer)).call("HINCRBY", data, effect, 1);
  }

  private Fence losingClaimReply() {
    return new Fence() {
      @Override
      public String name() {
        return proxied.name();
      }

      @Override
      public void claim(Claim claim) {
        proxied.rehearse();
        proxy.swallowRepliesTo(claim.grant().toString());
        proxied.claim(hurried(claim));
      }
    };
  }

  private static Claim hurried(Claim claim) {
    return new Claim(claim.space(), claim.token(), claim.grant(), () -> Duration.ofSeconds(3));
  }

  private void close() {
    fence.close();
    proxied.close();
    proxy.close();
    reader.close();
  }
}
