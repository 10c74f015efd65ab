package dev.incumbent.coordinators.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.jdbc.internal.JdbcUrls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;

/**
 * The file of {@code jdbc:sqlite:FILE}, inspected through its directory. Only SQLite may open it,
 * because closing any descriptor releases all of the process's locks on the file.
 */
final class SqliteFile {
  private static final String PREFIX = "jdbc:sqlite:";

  static final Path MOUNTS = Path.of("/proc/self/mounts");

  /** As Linux and macOS name them. A VM's shared folder and other FUSE types can be local. */
  private static final Pattern NETWORK =
      Pattern.compile(
          "nfs4?|cifs|smb3|smbfs|afpfs|webdav|ceph|afs|lustre|beegfs|gpfs|gfs2|ocfs2"
              + "|fuse\\.(sshfs|ceph|ceph-fuse|glusterfs)");

  private SqliteFile() {}

  /** Returns the JDBC URL, without its setting, and with escapes such as {@code %20} decoded. */
  static String url(URI uri) {
    String typed = "jdbc:" + uri.getSchemeSpecificPart();
    String url = require(typed.replaceFirst("\\?" + JdbcUrls.SINGLE_HOST + "$", ""));
    if (url.equals(typed)) {
      requireLocal(url, MOUNTS);
    }
    return url;
  }

  /**
   * Rejects a network file system. The write-ahead log's index is in each host's own memory, so the
   * hosts would each elect a leader.
   */
  static void requireLocal(String url, Path mounts) {
    String type = fileSystemOf(path(url), mounts);
    if (NETWORK.matcher(type).matches()) {
      throw new IllegalArgumentException(
          ("coordinator '%1$s' is rejected: the file is on a network file system (%2$s), where each"
                  + " host would elect its own leader. Use a local disk or a database server. If only"
                  + " one host uses the file, set the coordinator's own URL, not a pool's, to"
                  + " %1$s?%3$s")
              .formatted(url, type, JdbcUrls.SINGLE_HOST));
    }
  }

  /**
   * Empty if it is unknown. Of two mounts on one directory, the JDK reports the hidden one, such as
   * {@code autofs}, so Linux's table is read directly.
   */
  private static String fileSystemOf(Path file, Path mounts) {
    try {
      if (!Files.exists(mounts)) {
        return Files.getFileStore(file.resolveSibling("")).type();
      }
      String type = "";
      int longest = 0;
      for (String line : new String(Files.readAllBytes(mounts), UTF_8).split("\n", -1)) {
        String[] fields = line.split(" ", -1);
        if (fields.length > 2) {
          String point = fields[1].replace("\\040", " ").replaceFirst("/?$", "/");
          if ((file + "/").startsWith(point) && point.length() >= longest) {
            longest = point.length();
            type = fields[2];
          }
        }
      }
      return type;
    } catch (IOException _) {
      return "";
    }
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
      throw JdbcAddress.refused(
          place.split("\\?", 2)[0],
          "a SQLite URL cannot have settings other than " + JdbcUrls.SINGLE_HOST);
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
    } catch (InvalidPathException _) {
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
    } catch (IOException _) {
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
    } catch (IOException _) {
      return DatabasePlace.NOTHING;
    }
  }
}
