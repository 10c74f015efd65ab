package dev.incumbent.coordinators.jdbc;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * The file of {@code jdbc:sqlite:FILE}, inspected through its directory. Only SQLite may open it,
 * because closing any descriptor releases all of the process's locks on the file.
 */
final class SqliteFile {
  private static final String PREFIX = "jdbc:sqlite:";

  private SqliteFile() {}

  /** Returns the JDBC URL, with percent escapes such as {@code %20} decoded. */
  static String url(URI uri) {
    return require("jdbc:" + uri.getSchemeSpecificPart());
  }

  /**
   * Validates a URL and returns it.
   *
   * @throws IllegalArgumentException unless it names a file that processes can share
   */
  static String require(String place) {
    String file = place.substring(PREFIX.length());
    if (file.isEmpty() || file.startsWith(":") || file.startsWith("file:")) {
      throw JdbcAddress.refused(
          place, "it must be a plain file, because processes cannot share an in-memory database");
    }
    if (file.contains("?")) {
      throw JdbcAddress.refused(place.split("\\?", 2)[0], "a SQLite URL cannot have settings");
    }
    requireFile(place, file);
    return place;
  }

  /** The file of a driver's URL. */
  static String of(String url) {
    return url.substring(PREFIX.length());
  }

  private static void requireFile(String place, String file) {
    Path path;
    try {
      path = Path.of(file).toAbsolutePath();
    } catch (InvalidPathException e) {
      throw JdbcAddress.refused(place, "the path cannot be encoded in this locale's character set");
    }
    Path directory = path.getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw JdbcAddress.refused(place, "directory " + directory + " does not exist");
    }
    if (Files.isDirectory(path)) {
      throw JdbcAddress.refused(place, "it is a directory");
    }
    if (!Files.isWritable(directory) || (Files.exists(path) && !Files.isWritable(path))) {
      throw JdbcAddress.refused(
          place,
          "this user cannot write to the file or to its directory, where the write-ahead"
              + " log is created");
    }
  }

  /** Returns a {@code file:} URL; with a plain path the driver creates and deletes the file. */
  static String driverUrl(String url) {
    return PREFIX + path(url).toUri();
  }

  /** The file's real path, with symbolic links resolved. */
  static Path path(String url) {
    Path path = Path.of(of(url)).toAbsolutePath();
    try {
      return Files.exists(path)
          ? path.toRealPath()
          : path.resolveSibling("").toRealPath().resolve(path.toFile().getName());
    } catch (IOException e) {
      // Its directory was deleted too.
      return path.normalize();
    }
  }

  /** The current identities of the database file and its {@code -shm} file. */
  static DatabasePlace place(String url) {
    String file = path(url).toString();
    return new DatabasePlace(key(Path.of(file)), key(Path.of(file + "-shm")));
  }

  /** Reads only the directory entry: opening and closing the file would release SQLite's locks. */
  private static String key(Path file) {
    try {
      Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
      return key == null ? "a file" : key.toString();
    } catch (IOException e) {
      return DatabasePlace.NOTHING;
    }
  }
}
