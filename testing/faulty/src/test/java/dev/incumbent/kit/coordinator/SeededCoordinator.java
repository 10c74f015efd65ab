package dev.incumbent.kit.coordinator;

import dev.incumbent.kit.KitRun;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

/** The kit over a coordinator in memory with a lie to tell: run by the test, never by itself. */
@ExtendWith(KitRun.GivesTheLie.class)
class SeededCoordinator extends CoordinatorKit {
  private final Lie lie;

  SeededCoordinator(Lie lie) {
    this.lie = lie;
  }

  @Override
  protected CoordinatorUnderTest backend() {
    MemoryBackend backend = new MemoryBackend(lie);
    return CoordinatorUnderTest.of(
            Duration.ofSeconds(2), config -> new MemoryCoordinator(backend, config))
        .cutBy(client -> ((MemoryCoordinator) client).wire.cut())
        .killedBy(client -> ((MemoryCoordinator) client).kill())
        .restartedBy(backend::restart)
        .quorumLostBy(backend::loseQuorum)
        .patience(Duration.ofSeconds(lie == Lie.NONE ? 60 : 9))
        .timedBy(backend.world::nanos)
        .closedBy(backend::close);
  }
}
