package dev.incumbent.lab.servers;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the installed binaries of servers. */
public final class ServerBinaries {
  private static final Path DEBIAN_POSTGRESQL = Path.of("/usr/lib/postgresql");

  private ServerBinaries() {}

  /**
   * Searches Debian's PostgreSQL installations, the {@code PATH} and {@code /usr/sbin}, in that
   * order. Debian keeps PostgreSQL's programs off the {@code PATH}, and MariaDB's off a user's.
   */
  public static Optional<Path> find(String name) {
    String path = Objects.toString(System.getenv("PATH"), "") + File.pathSeparator + "/usr/sbin";
    return findInNewestVersion(name, DEBIAN_POSTGRESQL).or(() -> findOnPath(name, path));
  }

  /** Searches only the directories of {@code path}, which has the format of {@code PATH}. */
  public static Optional<Path> findOnPath(String name, String path) {
    return firstExecutable(name, Stream.of(path.split(File.pathSeparator, -1)).map(Path::of));
  }

  /** Searches {@code root/VERSION/bin}, from the highest major version down. */
  static Optional<Path> findInNewestVersion(String name, Path root) {
    if (!Files.isDirectory(root)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(root)) {
      List<Path> newestFirst =
          versions.sorted(Comparator.comparingDouble(ServerBinaries::version).reversed()).toList();
      return firstExecutable(name, newestFirst.stream().map(it -> it.resolve("bin")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double version(Path directory) {
    String name = directory.getFileName().toString();
    return name.matches("\\d+(\\.\\d+)?") ? Double.parseDouble(name) : 0;
  }

  private static Optional<Path> firstExecutable(String name, Stream<Path> directories) {
    return directories.map(it -> it.resolve(name)).filter(Files::isExecutable).findFirst();
  }
}
