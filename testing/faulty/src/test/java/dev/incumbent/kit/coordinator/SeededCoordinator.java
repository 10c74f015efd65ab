package dev.incumbent.kit.coordinator;

import dev.incumbent.kit.KitRun;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

/** The kit on an in-memory coordinator with a defect. Only {@link CoordinatorKitTest} runs it. */
@ExtendWith(KitRun.DefectResolver.class)
class SeededCoordinator extends CoordinatorKit {
  private final CoordinatorDefect defect;

  SeededCoordinator(CoordinatorDefect defect) {
    this.defect = defect;
  }

  @Override
  protected CoordinatorUnderTest backend() {
    MemoryBackend backend = new MemoryBackend(defect);
    return CoordinatorUnderTest.of(
            Duration.ofSeconds(2), config -> new MemoryCoordinator(backend, config))
        .cutBy(client -> ((MemoryCoordinator) client).connection.cut())
        .killedBy(client -> ((MemoryCoordinator) client).kill())
        .restartedBy(backend::restart)
        .signalsEveryEnd()
        .quorumLostBy(backend::loseQuorum)
        .patience(Duration.ofSeconds(defect == CoordinatorDefect.NONE ? 60 : 9))
        .timedBy(backend.scheduler::nanos)
        .closedBy(backend::close);
  }
}
