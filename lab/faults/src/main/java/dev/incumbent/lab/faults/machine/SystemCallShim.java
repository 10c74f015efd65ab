package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Injects faults into the system calls of a host's running processes: it shifts the wall clock, and
 * fails or delays syncs. A preloaded library reads the settings from a memory-mapped file on each
 * call, and counts the affected calls in the same file ({@code bend.c}).
 *
 * <p>Thread-safe.
 */
public final class SystemCallShim {
  private static final int WALL_SHIFT_MILLIS = 0;
  private static final int FAILING_SYNCS = 8;
  private static final int SYNC_DELAY_MILLIS = 16;
  private static final int SHIFTED_READINGS = 24;
  private static final int FAILED_SYNCS = 32;
  private static final int DELAYED_SYNCS = 40;
  private static final int REFUSED_WRITES = 48;
  private static final int SIZE = 56;

  private final Path library;
  private final Path file;
  private final ByteBuffer shared;

  private SystemCallShim(Path library, Path file, ByteBuffer shared) {
    this.library = library;
    this.file = file;
    this.shared = shared;
  }

  /** Creates a shim for the host's processes that are started with {@link #environment()}. */
  public static SystemCallShim of(Host host) {
    return in(host.registry().folder(), host.name());
  }

  static SystemCallShim in(Path directory, String name) {
    Path file = directory.resolve(name + ".bend");
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      ByteBuffer shared =
          channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE).order(ByteOrder.nativeOrder());
      return new SystemCallShim(NativeHelpers.shim(directory), file, shared);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make " + file, e);
    }
  }

  /** Returns the environment variables that load the shim. */
  public Map<String, String> environment() {
    return Map.of("LD_PRELOAD", library.toString(), "INCUMBENT_BEND", file.toString());
  }

  /** Sets the wall clock's offset from the true time; 0 removes it. */
  public void shiftWallClock(long millis) {
    shared.putLong(WALL_SHIFT_MILLIS, millis);
  }

  /** Sets whether syncs fail. */
  public void failSyncs(boolean fail) {
    shared.putLong(FAILING_SYNCS, fail ? 1 : 0);
  }

  /** Sets the delay added to each sync; 0 removes it. */
  public void delaySyncs(long millis) {
    shared.putLong(SYNC_DELAY_MILLIS, millis);
  }

  /** Returns how often a shifted wall clock was read. */
  public long shiftedReadings() {
    return shared.getLong(SHIFTED_READINGS);
  }

  /** Returns how many syncs were made to fail. */
  public long failedSyncs() {
    return shared.getLong(FAILED_SYNCS);
  }

  /** Returns how many syncs were delayed. */
  public long delayedSyncs() {
    return shared.getLong(DELAYED_SYNCS);
  }

  /** Returns how many writes failed because the disk was full. */
  public long refusedWrites() {
    return shared.getLong(REFUSED_WRITES);
  }
}
