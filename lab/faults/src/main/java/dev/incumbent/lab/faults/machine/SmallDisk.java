package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A tmpfs mounted over a directory, with little more space than the directory's contents need.
 *
 * <p>Not thread-safe.
 */
public final class SmallDisk {
  /** Enough for a node to start, which allocates a log segment of 4 MB. */
  private static final long FREE_KILOBYTES = 8_192;

  private static final String FILLER = "filler";

  private final Path directory;
  private final Path backup;

  private SmallDisk(Path directory, Path backup) {
    this.directory = directory;
    this.backup = backup;
  }

  /** Mounts a small disk at a directory that is not in use, and keeps its contents. */
  public static SmallDisk mountAt(Path directory, Host host) {
    Path backup = directory.resolveSibling(directory.getFileName() + ".aside");
    Directories.move(directory, backup);
    Directories.create(directory);
    host.registry().mount(directory);
    long size = Directories.kilobytes(backup) + FREE_KILOBYTES;
    Shell.run("mount", "-t", "tmpfs", "-o", "size=" + size + "k", "tmpfs", directory.toString());
    Directories.copy(backup, directory);
    return new SmallDisk(directory, backup);
  }

  /** Writes until the disk is full, and returns the resulting error message. */
  public String fill() {
    byte[] block = new byte[4096];
    try (OutputStream out = Files.newOutputStream(directory.resolve(FILLER))) {
      for (long written = 0; written <= 2 * FREE_KILOBYTES * 1024; written += block.length) {
        out.write(block);
      }
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Unmounts the disk, which must no longer be in use. The directory keeps its contents. */
  public void remove() {
    Directories.delete(directory.resolve(FILLER));
    Directories.delete(backup);
    Directories.copy(directory, backup);
    Shell.run("umount", directory.toString());
    Directories.delete(directory);
    Directories.move(backup, directory);
  }
}
