package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.engine.GroupDirectory.DurableNames;
import dev.incumbent.cluster.folder.DirectorySync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableNamesTest {

  @TempDir Path directory;

  private final WatchedSync sync = new WatchedSync();
  private final DurableNames names = new DurableNames(sync, _ -> {});

  @Test
  void syncsADirectoryOnceUntilItChanges() throws IOException {
    changedAt(System.currentTimeMillis() - 10_000);
    names.ensure(directory);
    names.ensure(directory);
    assertThat(sync.count()).isEqualTo(1);
  }

  @Test
  void syncsAgainAfterAChange() throws IOException {
    changedAt(System.currentTimeMillis() - 10_000);
    names.ensure(directory);
    Files.createFile(directory.resolve("new"));
    names.ensure(directory);
    assertThat(sync.count()).isEqualTo(2);
    assertThat(sync.isDurable(directory.resolve("new"))).isTrue();
  }

  @Test
  void syncsAgainWhileASecondChangeCouldCarryTheSameTime() throws IOException {
    long now = System.currentTimeMillis();
    changedAt(now);
    names.ensure(directory);
    Files.createFile(directory.resolve("new"));
    changedAt(now);
    names.ensure(directory);
    assertThat(sync.isDurable(directory.resolve("new"))).isTrue();
  }

  @Test
  void syncsEachTimeWhileTheDirectoryIsFromTheFuture() throws IOException {
    changedAt(System.currentTimeMillis() + 3_600_000);
    names.ensure(directory);
    names.ensure(directory);
    assertThat(sync.count()).isEqualTo(2);
  }

  @Test
  void syncsAReplacedFileOnceUntilItIsReplacedAgain() throws IOException {
    Path file = directory.resolve("vote");
    Files.writeString(file, "term 1");
    names.ensureReplaced(file);
    Files.createFile(directory.resolve("another"));
    names.ensureReplaced(file);
    assertThat(sync.count()).isEqualTo(1);
    Files.writeString(file, "term 2");
    names.ensureReplaced(file);
    assertThat(sync.count()).isEqualTo(2);
  }

  @Test
  void anInterruptIsNoFailureAndIsKept() throws IOException {
    Thread.currentThread().interrupt();
    DirectorySync.system().sync(directory);
    assertThat(Thread.interrupted()).isTrue();
  }

  private void changedAt(long millis) throws IOException {
    Files.setLastModifiedTime(directory, FileTime.fromMillis(millis));
  }
}
