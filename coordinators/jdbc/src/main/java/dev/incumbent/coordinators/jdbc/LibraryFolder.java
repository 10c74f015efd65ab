package dev.incumbent.coordinators.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the directory into which the SQLite driver extracts its native library: the temporary
 * directory, or another one if that is mounted {@code noexec}.
 */
final class LibraryFolder {
  /** The driver's own property. If the user has set it, it is left alone. */
  private static final String SETTING = "org.sqlite.tmpdir";

  private static final String GIVEN_LIBRARY = "org.sqlite.lib.path";

  private LibraryFolder() {}

  /**
   * Sets the driver's library directory if the default does not work.
   *
   * @param database the directory of last resort
   * @return why the library cannot be loaded; empty if it can
   */
  static synchronized Optional<String> choose(Path database) {
    if (System.getProperty(GIVEN_LIBRARY) != null) {
      return Optional.empty();
    }
    String set = System.getProperty(SETTING);
    List<Path> folders = new ArrayList<>();
    folders.add(Path.of(set == null ? System.getProperty("java.io.tmpdir") : set));
    if (set == null) {
      folders.add(Path.of(System.getProperty("user.home"), ".cache", "incumbent"));
      folders.add(database);
    }
    for (Path directory : folders) {
      if (canExecuteIn(directory)) {
        if (!directory.equals(folders.getFirst())) {
          System.setProperty(SETTING, directory.toString());
        }
        return Optional.empty();
      }
    }
    return Optional.of(
        "the SQLite driver cannot load its native library, because none of these"
            + " directories is both writable and executable: "
            + String.join(", ", folders.stream().map(Path::toString).toList())
            + ". Set one that is with -D"
            + SETTING
            + "=DIRECTORY in JAVA_TOOL_OPTIONS");
  }

  /** On a {@code noexec} file system, no file is executable, whatever its mode. */
  private static boolean canExecuteIn(Path directory) {
    try {
      Files.createDirectories(directory);
      Path probe = Files.createTempFile(directory, "incumbent-", ".probe");
      try {
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (IOException _) {
      return false;
    }
  }
}
