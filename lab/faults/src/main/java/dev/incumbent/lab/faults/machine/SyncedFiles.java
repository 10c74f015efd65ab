package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tracks which parts of a directory would survive a power loss. A preloaded library copies the file
 * contents and directory entries that the process syncs to a shadow directory ({@code shadow.c}).
 *
 * <p>Not thread-safe.
 */
public final class SyncedFiles {
  private final Path data;
  private final Path shadowDirectory;
  private final Path library;

  /**
   * The effect of a power loss on a directory.
   *
   * @param files how many files remain
   * @param changed how many files or directories were lost or rolled back
   */
  public record Loss(long files, long changed) {}

  private SyncedFiles(Path data, Path shadowDirectory, Path library) {
    this.data = data;
    this.shadowDirectory = shadowDirectory;
    this.library = library;
  }

  /** Tracks a directory that is not in use yet. Its current contents count as synced. */
  public static SyncedFiles of(Path data, Host host) {
    return of(data, host.registry().folder());
  }

  static SyncedFiles of(Path data, Path programs) {
    Path shadowDirectory = data.resolveSibling(data.getFileName() + ".shadow");
    Directories.create(shadowDirectory);
    return new SyncedFiles(data, shadowDirectory, NativeHelpers.shadow(programs));
  }

  /** Returns the library to preload into the only process that uses the directory. */
  public Path library() {
    return library;
  }

  /** Returns the environment variables for that process. */
  public Map<String, String> environment() {
    return Map.of(
        "INCUMBENT_DATA", data.toString(), "INCUMBENT_SHADOW", shadowDirectory.toString());
  }

  /** Rolls the directory back to its synced state. The process must have been killed. */
  public Loss discardUnsynced() {
    Path before = data.resolveSibling(data.getFileName() + ".before");
    Directories.move(data, before);
    Shell.run("cp", "-rL", shadowDirectory.resolve("root").toString(), data.toString());
    long files = Shell.run("find", data.toString(), "-type", "f").lines().count();
    Shell.Output differences =
        Shell.ask(List.of("diff", "-rq", before.toString(), data.toString()));
    Directories.delete(before);
    Directories.delete(shadowDirectory);
    return new Loss(files, differences.text().lines().count());
  }
}
