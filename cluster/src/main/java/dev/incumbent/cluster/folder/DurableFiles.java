package dev.incumbent.cluster.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jetbrains.annotations.ApiStatus;

/**
 * File operations whose contents and directory entries are durable when they return (S-8).
 *
 * <p>Threads: blocks on the disk. Callers must provide mutual exclusion.
 */
@ApiStatus.Internal
public final class DurableFiles {
  private final DirectorySync directories;

  public DurableFiles(DirectorySync directories) {
    this.directories = directories;
  }

  void syncDirectory(Path directory) throws IOException {
    directories.sync(directory);
  }

  /** Durably creates a directory and any missing parents. */
  public void makeDirectories(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (Files.isDirectory(directory) || parent == null) {
      return;
    }
    makeDirectories(parent);
    try {
      PrivateFiles.createDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      // Another node with the same parent created it first, but may not have synced it yet.
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
    directories.sync(parent);
  }

  /** Replaces a file atomically: after a crash it has either the old or the new content. */
  void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileChannel channel = PrivateFiles.open(temporary, StandardOpenOption.TRUNCATE_EXISTING)) {
      writeFully(channel, content);
      channel.force(true);
    }
    rename(temporary, file);
  }

  /** Gives a synced file its name in the same directory, atomically. */
  void rename(Path temporary, Path file) throws IOException {
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    directories.sync(directoryOf(file));
  }

  /** Truncates the file to {@code length} bytes and appends. A crash can leave a partial append. */
  void append(Path file, long length, byte[] content) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
      channel.position(length);
      writeFully(channel, content);
      channel.force(true);
    }
    directories.sync(directoryOf(file));
  }

  private static Path directoryOf(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  private static void writeFully(FileChannel channel, byte[] content) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(content);
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
  }
}
