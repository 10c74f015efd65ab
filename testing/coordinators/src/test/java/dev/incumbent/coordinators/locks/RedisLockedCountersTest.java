package dev.incumbent.coordinators.locks;

import dev.incumbent.coordinators.redis.SentinelGroup;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The Sentinels promote a replica that lacks the latest grants, so its tokens are too small. */
@Tag("redis")
final class RedisLockedCountersTest extends LockedCountersContract {
  private SentinelGroup redis;

  @Override
  Servers start(Path directory) throws Exception {
    redis = new SentinelGroup(ServerProgram.REDIS);
    closeLater(redis);
    return new Servers(redis.url(""), startPostgres().url(), redis::failOver);
  }

  @Override
  void delayReplication() {
    redis.cutReplication();
  }
}
