package dev.incumbent.coordinators.redis;

import dev.incumbent.testing.AgedElections;
import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what a renewal adds to the append-only file, before it is rewritten. */
@Tag("bench")
final class RedisRenewalCostTest {
  @Test
  void measuresRedis() throws Exception {
    measure("Redis", ServerProgram.REDIS);
  }

  @Test
  void measuresValkey() throws Exception {
    measure("Valkey", ServerProgram.VALKEY);
  }

  private static void measure(String store, ServerProgram program) throws Exception {
    try (RedisServer server = RedisServer.started(program)) {
      server.call("CONFIG", "SET", "appendonly", "yes");
      AgedElections.printGrowth(
          store,
          server.url(),
          () ->
              Long.valueOf(
                  server
                      .text("INFO", "persistence")
                      .replaceFirst("(?s).*aof_current_size:(\\d+).*", "$1")));
    }
  }
}
