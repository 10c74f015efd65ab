package dev.incumbent.fence.files;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The kit over an append-only log, with a race of 30 s. */
@Tag("files")
@Tag("long")
class AppendLongRaceTest extends FenceKit {
  @TempDir static Path parent;

  @Override
  protected FenceUnderTest fence() throws Exception {
    FileScope scope = new FileScope(Files.createTempDirectory(parent, "scope"), true);
    return scope.underTest().racedFor(Duration.ofSeconds(30));
  }
}
