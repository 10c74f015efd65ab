package dev.incumbent.cluster.folder;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jetbrains.annotations.ApiStatus;

/**
 * Locks a data directory against other processes and against other nodes in this process. The
 * operating system releases the lock when the process exits.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class DirectoryLock implements AutoCloseable {
  /**
   * The directories that this process has locked. It is checked before the lock file is opened,
   * because closing any channel to a file releases all of the process's locks on it.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path key;
  private final Optional<FileChannel> channel;
  private final AtomicBoolean closed = new AtomicBoolean();

  private DirectoryLock(Path key, Optional<FileChannel> channel) {
    this.key = key;
    this.channel = channel;
  }

  /**
   * Locks an existing directory.
   *
   * @throws dev.incumbent.error.RejectedException if another node has locked it; the message names
   *     the process
   */
  public static DirectoryLock take(Path directory) throws IOException {
    return take(directory, false);
  }

  /**
   * Keeps nodes out of a directory without creating or changing a file in it.
   *
   * @throws dev.incumbent.error.RejectedException if a node has locked it; the message names the
   *     process
   */
  public static DirectoryLock takeForReading(Path directory) throws IOException {
    return take(directory, true);
  }

  private static DirectoryLock take(Path directory, boolean forReading) throws IOException {
    Path key = directory.toRealPath();
    if (!HELD.add(key)) {
      throw inUse(directory, "by another node in this process");
    }
    boolean taken = false;
    try {
      DirectoryLock lock =
          new DirectoryLock(key, forReading ? share(directory) : Optional.of(lock(directory)));
      taken = true;
      return lock;
    } finally {
      if (!taken) {
        HELD.remove(key);
      }
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    Path file = directory.resolve("lock");
    FileChannel channel = PrivateFiles.open(file);
    boolean locked = false;
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        throw inUse(directory, "by " + holder(file));
      }
      channel.truncate(0);
      String text = "process " + ProcessHandle.current().pid() + "\n";
      channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
      locked = true;
      return channel;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  /**
   * Takes a shared lock. Returns empty if there is no lock file, in which case no node is running.
   */
  private static Optional<FileChannel> share(Path directory) throws IOException {
    Path file = directory.resolve("lock");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    boolean locked = false;
    try {
      locked = channel.tryLock(0, Long.MAX_VALUE, true) != null;
      if (!locked) {
        throw StartRefusals.directory(
            directory, "is in use by " + holder(file), "stop that node first");
      }
      return Optional.of(channel);
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  private static String holder(Path file) throws IOException {
    String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    return text.matches("process [0-9]{1,19}") ? text : "another process";
  }

  private static RuntimeException inUse(Path directory, String by) {
    return StartRefusals.directory(
        directory,
        "is in use " + by,
        "stop that node first, or give this node its own data directory");
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      if (channel.isPresent()) {
        channel.get().close();
      }
      HELD.remove(key);
    }
  }
}
