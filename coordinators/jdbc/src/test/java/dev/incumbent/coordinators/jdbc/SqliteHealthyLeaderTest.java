package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.BlockedCommonPool;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sqlite")
final class SqliteHealthyLeaderTest {
  @Test
  void l9_electsWhileTheCommonPoolIsBlocked(@TempDir Path directory) throws Exception {
    BlockedCommonPool.assertElects("jdbc:sqlite:" + directory.resolve("elections.db"));
  }
}
