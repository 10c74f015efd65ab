package dev.incumbent.cluster.folder;

import dev.incumbent.error.RejectedException;
import dev.incumbent.time.RandomSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * The file {@code copy} of a data directory: the backup that the node's cluster will be restored
 * from when it is formed.
 *
 * <p>It is written as {@code copy.tmp}, which is durable before the first byte is read, and renamed
 * last. While that name exists, the restore is unfinished, and no node starts on the directory: it
 * would form an empty cluster.
 *
 * <p>Threads: blocks on the disk.
 */
@ApiStatus.Internal
public final class CopyFile {
  static final String NAME = "copy";
  static final String UNFINISHED = NAME + ".tmp";

  private CopyFile() {}

  /** Writes the backup, and throws a {@link RejectedException} if it turns out to be invalid. */
  public interface Content<T> {
    T writeTo(OutputStream out) throws IOException;
  }

  /**
   * Stores a backup in the directory of a new node, which it creates if necessary.
   *
   * @throws RejectedException if the backup is invalid, or the node already has a cluster or a
   *     backup. Whatever this call created is deleted again
   * @throws IOException if reading or writing fails. The restore stays unfinished
   */
  public static <T> T write(Path data, RandomSource random, Content<T> content) throws IOException {
    Path directory = data.toAbsolutePath().normalize();
    List<Path> created = missing(directory);
    DurableFiles files = new DurableFiles(DirectorySync.system());
    DataDirectory.requireUsable(directory, files);
    try (DirectoryLock _ = DirectoryLock.take(directory)) {
      try {
        requireNew(directory);
        T result = writeUnfinished(directory, files, content);
        var _ = DataDirectory.identity(directory, files, random);
        files.rename(directory.resolve(UNFINISHED), directory.resolve(NAME));
        return result;
      } catch (RejectedException e) {
        delete(created);
        throw e;
      }
    }
  }

  /** Returns what a restore would create before it has verified the backup, innermost first. */
  private static List<Path> missing(Path directory) {
    List<Path> paths =
        new ArrayList<>(List.of(directory.resolve(UNFINISHED), directory.resolve("lock")));
    for (Path path = directory; path != null; path = path.getParent()) {
      paths.add(path);
    }
    return paths.stream().filter(it -> Files.notExists(it, LinkOption.NOFOLLOW_LINKS)).toList();
  }

  private static void delete(List<Path> created) throws IOException {
    try {
      for (Path path : created) {
        Files.deleteIfExists(path);
      }
    } catch (DirectoryNotEmptyException _) {
      // Another restore uses the same parent.
    }
  }

  private static void requireNew(Path directory) throws IOException {
    Optional<FormedCluster> group = group(directory);
    DataDirectory.requireNotRefused(directory);
    if (group.isPresent() || Files.exists(directory.resolve(NAME))) {
      throw StartRefusals.directory(
          directory,
          group.map(it -> "belongs to cluster " + it.cluster()).orElse("already contains a backup"),
          "restore into a new, empty directory; an existing cluster is never overwritten");
    }
  }

  private static <T> T writeUnfinished(Path directory, DurableFiles files, Content<T> content)
      throws IOException {
    Path file = directory.resolve(UNFINISHED);
    try (FileChannel channel = PrivateFiles.open(file, StandardOpenOption.TRUNCATE_EXISTING)) {
      PrivateFiles.restrict(file);
      files.syncDirectory(directory);
      try {
        T result = content.writeTo(Channels.newOutputStream(channel));
        channel.force(true);
        return result;
      } catch (IOException | RejectedException e) {
        channel.truncate(0); // The name is enough, and the disk may be full.
        throw e;
      }
    }
  }

  /**
   * Rejects the directory of an interrupted restore, unless an earlier release has formed a cluster
   * on it since. It takes no lock.
   */
  public static void requireFinished(Path directory) throws IOException {
    if (Files.exists(directory.resolve(UNFINISHED)) && group(directory).isEmpty()) {
      throw StartRefusals.directory(
          directory,
          "is from a restore that did not finish",
          "repeat 'incumbent restore' with this directory, or empty it to start without the backup");
    }
  }

  private static Optional<FormedCluster> group(Path directory) throws IOException {
    return DataDirectory.findIdentity(directory).flatMap(NodeIdentity::group);
  }
}
