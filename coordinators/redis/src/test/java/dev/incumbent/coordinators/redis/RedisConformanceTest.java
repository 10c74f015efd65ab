package dev.incumbent.coordinators.redis;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.kit.store.WiredClients;
import dev.incumbent.testing.ServerProgram;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Elections in a real Redis. */
@Tag("redis")
@SideBySide
final class RedisConformanceTest extends CoordinatorKit {
  @RegisterExtension
  static final RedisServer SERVER = new RedisServer(ServerProgram.REDIS, "appendonly yes");

  @Override
  protected CoordinatorUnderTest backend() {
    // After a start of the server, a client with the kit's long lease waits for 30 s.
    return WiredClients.under(SERVER, Duration.ofSeconds(3)).patience(Duration.ofSeconds(70));
  }
}
