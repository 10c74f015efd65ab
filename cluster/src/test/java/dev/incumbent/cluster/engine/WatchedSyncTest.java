package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine stops when a sync fails, so this fixture must not fail where a real sync succeeds. */
class WatchedSyncTest {
  private static final int RENAMES = 10_000;

  /** A follower renames and deletes its log files while it syncs and loads a received snapshot. */
  @Test
  void toleratesAFileThatIsRenamedWhileItIsInspected(@TempDir Path directory) throws Exception {
    Path open = Files.createFile(directory.resolve("log_inprogress_0"));
    Path closed = directory.resolve("log_0-3");
    WatchedSync sync = new WatchedSync();
    sync.sync(directory);
    FutureTask<Path> renames =
        new FutureTask<>(() -> {
          for (int i = 0; i < RENAMES; i++) {
            Files.move(Files.move(open, closed), open);
          }
          return Files.move(open, closed);
        });
    new Thread(renames, "renames").start();
    try {
      while (!renames.isDone()) {
        // Reads the file's identity as a sync does, without the cost of one.
        var _ = sync.isDurable(open);
      }
    } finally {
      renames.get();
    }
    assertThat(sync.isDurable(open)).isFalse();
  }
}
