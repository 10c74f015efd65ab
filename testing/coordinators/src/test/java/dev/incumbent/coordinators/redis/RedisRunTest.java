package dev.incumbent.coordinators.redis;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.ServerProgram;
import org.junit.jupiter.api.Tag;

@Tag("redis")
final class RedisRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return RedisServer.started(ServerProgram.REDIS);
  }
}
