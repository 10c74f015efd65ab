package dev.incumbent.fence.files;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The kit over an append-only log. */
@Tag("files")
class AppendConformanceTest extends FenceKit {
  @TempDir static Path parent;

  @Override
  protected FenceUnderTest fence() throws Exception {
    return new FileScope(Files.createTempDirectory(parent, "scope"), true).underTest();
  }
}
