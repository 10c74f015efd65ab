package dev.incumbent.coordinators.redis;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.StoreUnderFaults;
import dev.incumbent.testing.ServerProgram;
import java.time.Duration;

/** A persistent server that can fail over to an up-to-date replica on another port. */
final class ReplaceableServer implements StoreServer {
  private final ServerProgram program;
  private volatile RedisServer current;

  private ReplaceableServer(ServerProgram program) throws Exception {
    this.program = program;
    this.current = RedisServer.started(program, "appendonly yes");
  }

  static StoreUnderFaults underFaults(ServerProgram program) throws Exception {
    ReplaceableServer server = new ReplaceableServer(program);
    return StoreUnderFaults.of(server, Duration.ofSeconds(3))
        .failingOverBy(server::failOver)
        .deletedBy(_ -> server.current.call("FLUSHALL"))
        .restoredBy(election -> {
          String key = "incumbent:election:" + election.value();
          Object backup = server.current.call("DUMP", key);
          return () -> server.current.call("RESTORE", key, 0, backup, "REPLACE");
        })
        .closedBy(() -> server.current.close());
  }

  private void failOver() throws Exception {
    try (RedisServer old = current) {
      RedisServer replica = RedisServer.started(program, "appendonly yes");
      replica.follow(old.port());
      // An orderly shutdown waits for the replica to catch up.
      old.stop();
      replica.call("REPLICAOF", "NO", "ONE");
      current = replica;
    }
  }

  @Override
  public int port() {
    return current.port();
  }

  @Override
  public String url(int port) {
    return current.url(port);
  }

  @Override
  public void stop() throws Exception {
    current.stop();
  }

  @Override
  public void start() throws Exception {
    current.start();
  }
}
