package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.error.RejectedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceTest {
  @TempDir Path directory;
  private final AtomicLong free = new AtomicLong(DiskSpace.FEW_BYTES);
  private final NodeCounters counters = new NodeCounters();
  private final List<Throwable> failures = new ArrayList<>();

  private DiskSpace look() {
    DiskSpace disk = new DiskSpace(directory, free::get);
    disk.check(counters, failures::add);
    return disk;
  }

  @Test
  void measuresFreeSpaceAndWarnsWhenItIsLow() {
    look();
    assertThat(counters.snapshot())
        .containsEntry("disk.free.bytes", DiskSpace.FEW_BYTES)
        .containsEntry("disk.nearly.full", 0L);

    free.decrementAndGet();
    look();
    assertThat(counters.snapshot()).containsEntry("disk.nearly.full", 1L);
    assertThat(failures).isEmpty();
  }

  @Test
  void continuesWithoutFreeSpaceWhileWritesSucceed() {
    free.set(0);
    look();
    assertThat(failures).isEmpty();
    assertThat(directory).isEmptyDirectory();
  }

  /** Linux has a file that is always full. */
  @Test
  void stopsTheNodeOnAFullDiskAndNamesIt() throws IOException {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full));
    Files.createSymbolicLink(directory.resolve("space.probe"), full);
    free.set(0);

    DiskSpace disk = look();

    assertThat(failures).hasSize(1);
    Throwable why = disk.explain(new UncheckedIOException((IOException) failures.getFirst()));
    assertThat(why)
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll(
            "disk of data directory " + directory + " is full", "free some space");
    assertThat(Files.exists(full)).isTrue();
  }

  @Test
  void leavesOtherFailuresAsTheyAre() {
    IOException other = new IOException("Permission denied");
    assertThat(look().explain(other)).isSameAs(other);
  }
}
