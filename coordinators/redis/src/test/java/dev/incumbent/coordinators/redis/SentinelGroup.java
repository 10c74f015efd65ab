package dev.incumbent.coordinators.redis;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** A primary, a replica and three real Sentinels. */
public final class SentinelGroup implements AutoCloseable {
  private final List<RedisServer> sentinels = new ArrayList<>();
  private final RedisServer primary;
  private final RedisServer replica;

  public SentinelGroup(ServerProgram program) throws Exception {
    primary = new RedisServer(program);
    replica = new RedisServer(program);
    try {
      primary.start();
      replica.start();
      replica.follow(primary.port());
      for (int i = 0; i < 3; i++) {
        sentinels.add(
            RedisServer.started(
                program,
                "sentinel monitor main 127.0.0.1 " + primary.port() + " 2",
                "sentinel auth-pass main " + RedisServer.PASSWORD,
                "sentinel down-after-milliseconds main 3000",
                "sentinel failover-timeout main 5000"));
      }
      for (RedisServer sentinel : sentinels) {
        Await.until(
            "the Sentinels know each other and the replica",
            () -> sentinel.text("INFO").contains("slaves=1,sentinels=3"));
      }
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  public RedisServer primary() {
    return primary;
  }

  public RedisServer replica() {
    return replica;
  }

  public List<RedisServer> sentinels() {
    return sentinels;
  }

  public String url(String path) {
    return sentinels.stream()
        .map(it -> "127.0.0.1:" + it.port())
        .collect(
            Collectors.joining(
                ",", "redis://:" + RedisServer.PASSWORD + "@", path + "?sentinel=main"));
  }

  /** Waits until the replica has every write so far, and then stops it from receiving more. */
  public void cutReplication() {
    primary.call("SET", "marker", "replicated");
    Await.until("the replica catches up", () -> !replica.text("GET", "marker").isEmpty());
    replica.call("CONFIG", "SET", "masterauth", "wrong");
    primary.call("CLIENT", "KILL", "TYPE", "replica");
  }

  /** Kills the primary, and waits until the Sentinels have promoted the replica. */
  public void failOver() {
    primary.close();
    awaitPromotion();
  }

  public void awaitPromotion() {
    Await.until("the replica is promoted", this::isPromoted);
  }

  private boolean isPromoted() {
    try {
      return replica.text("INFO").contains("role:master");
    } catch (JedisConnectionException _) {
      // A Sentinel disconnects the clients of the server that it promotes.
      return false;
    }
  }

  @Override
  public void close() {
    sentinels.forEach(RedisServer::close);
    primary.close();
    replica.close();
  }
}
