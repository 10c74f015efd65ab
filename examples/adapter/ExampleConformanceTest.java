package example;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;

/** Checks the guarantees of elections on this store. */
@SideBySide
final class ExampleConformanceTest extends CoordinatorKit {
  @Override
  protected CoordinatorUnderTest backend() {
    return CoordinatorUnderTest.of(
        Duration.ofSeconds(2), config -> Coordinators.connect("example:kit", config));
  }
}
