package dev.incumbent.fence.files;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The kit over replaced files. */
@Tag("files")
class ReplaceConformanceTest extends FenceKit {
  @TempDir static Path parent;

  @Override
  protected FenceUnderTest fence() throws Exception {
    return new FileScope(Files.createTempDirectory(parent, "scope"), false).underTest();
  }
}
