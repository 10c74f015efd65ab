package dev.incumbent.fence.files;

import dev.incumbent.testing.BlockedCommonPool;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("files")
final class FileFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked(@TempDir Path directory) throws Exception {
    BlockedCommonPool.assertClaims("file://" + directory);
  }
}
