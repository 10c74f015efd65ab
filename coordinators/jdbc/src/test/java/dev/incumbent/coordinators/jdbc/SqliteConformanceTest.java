package dev.incumbent.coordinators.jdbc;

import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Elections in a file, polled. There is no wire to cut, and nothing to restart. */
@Tag("sqlite")
@SideBySide
final class SqliteConformanceTest extends CoordinatorKit {
  @TempDir static Path directory;

  @Override
  protected CoordinatorUnderTest backend() {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    return CoordinatorUnderTest.of(
        Duration.ofSeconds(3), config -> Coordinators.connect(uri, config));
  }
}
