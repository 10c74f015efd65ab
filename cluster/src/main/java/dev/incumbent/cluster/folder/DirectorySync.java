package dev.incumbent.cluster.folder;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jetbrains.annotations.ApiStatus;

/**
 * Syncs directory entries, so that they survive a power loss. Tests implement it to observe syncs
 * and inject failures.
 */
@FunctionalInterface
@ApiStatus.Internal
public interface DirectorySync {

  /** Returns once every entry that was created, renamed or deleted before the call is on disk. */
  void sync(Path directory) throws IOException;

  /** Returns once the file's contents are on disk. */
  default void force(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /** Called by the log's thread before it syncs its writes, so that a test can stall it. */
  default void beforeLogForced() {}

  /**
   * Returns an implementation that calls {@code fsync} on the directory, which Linux and macOS
   * support and Windows does not.
   *
   * <p>Ratis interrupts its threads when an election ends, which closes a channel in use. That is
   * not a disk failure, so the sync is retried and the interrupt status is restored afterwards.
   */
  static DirectorySync system() {
    return directory -> {
      boolean interrupted = Thread.interrupted();
      try {
        while (!forced(directory)) {
          interrupted |= Thread.interrupted();
        }
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    };
  }

  private static boolean forced(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
      return true;
    } catch (ClosedByInterruptException _) {
      return false;
    }
  }
}
