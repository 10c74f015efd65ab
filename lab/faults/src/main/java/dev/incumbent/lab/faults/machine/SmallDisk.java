package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A disk of its own below a folder, in memory, with little more room than the folder takes.
 *
 * <p>Threads: for use by one.
 */
public final class SmallDisk {
  /** Enough for a node to start: it begins a segment of its log, of 4 MB. */
  private static final long ROOM_KILOBYTES = 8_192;

  private static final String FILLER = "filler";

  private final Path directory;
  private final Path aside;

  private SmallDisk(Path directory, Path aside) {
    this.directory = directory;
    this.aside = aside;
  }

  /** Puts one below a folder that nobody uses. */
  public static SmallDisk below(Path directory, Host host) {
    Path aside = directory.resolveSibling(directory.getFileName() + ".aside");
    Folders.move(directory, aside);
    Folders.make(directory);
    host.registry().mount(directory);
    long size = Folders.kilobytes(aside) + ROOM_KILOBYTES;
    Shell.run("mount", "-t", "tmpfs", "-o", "size=" + size + "k", "tmpfs", directory.toString());
    Folders.copy(aside, directory);
    return new SmallDisk(directory, aside);
  }

  /** Writes until nothing fits any more; returns what the system said then. */
  public String fill() {
    byte[] block = new byte[4096];
    try (OutputStream out = Files.newOutputStream(directory.resolve(FILLER))) {
      for (long written = 0; written <= 2 * ROOM_KILOBYTES * 1024; written += block.length) {
        out.write(block);
      }
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Takes it away from a folder that nobody uses any more; the folder keeps what it holds. */
  public void remove() {
    Folders.delete(directory.resolve(FILLER));
    Folders.delete(aside);
    Folders.copy(directory, aside);
    Shell.run("umount", directory.toString());
    Folders.delete(directory);
    Folders.move(aside, directory);
  }
}
