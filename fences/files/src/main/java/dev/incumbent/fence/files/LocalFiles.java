package dev.incumbent.fence.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file system operations that the fence is built from. */
final class LocalFiles {
  private static final Pattern REMOTE =
      Pattern.compile(
          "nfs.*|cifs|smb.*|9p|afs|afpfs|webdav|ceph|glusterfs|lustre|gpfs|beegfs|virtiofs|vboxsf"
              + "|.*fuse.*");

  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final Pattern MOUNT =
      Pattern.compile("(\\d+) (\\d+) \\S+ \\S+ (\\S+) .*? - (\\S+) .*");
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

  private record Mount(String id, String parent, String point, String type) {}

  private LocalFiles() {}

  /** Rejects a file system that is known to cache metadata or to repeat requests. */
  static void requireLocal(Path directory) {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      throw unsupported(directory, "not POSIX");
    }
    Path existing = directory;
    while (existing.getParent() != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    try {
      Optional<String> mounted = mountedType(existing);
      requireLocal(
          directory, mounted.isPresent() ? mounted.get() : Files.getFileStore(existing).type());
    } catch (IOException _) {
      // A chroot or sandbox can hide the mount table, which leaves the type unknown.
    }
  }

  /** The JDK reports a mount point's first entry, which for an automounted share is autofs. */
  private static Optional<String> mountedType(Path existing) throws IOException {
    if (!Files.isReadable(MOUNTS)) {
      return Optional.empty();
    }
    // Looking inside a directory triggers its automount.
    var _ = Files.exists(existing.resolve("."));
    return mountedType(existing.toRealPath(), new String(Files.readAllBytes(MOUNTS), UTF_8));
  }

  /** Returns the type of the mount that is visible at a path, from a {@code mountinfo} table. */
  static Optional<String> mountedType(Path real, String table) {
    List<Mount> above =
        table
            .lines()
            .map(MOUNT::matcher)
            .filter(Matcher::matches)
            .map(it -> new Mount(it.group(1), it.group(2), unescape(it.group(3)), it.group(4)))
            .filter(it -> (real + "/").startsWith(it.point().equals("/") ? "/" : it.point() + "/"))
            .sorted(Comparator.comparingInt(it -> it.point().length()))
            .toList();
    // Follows the path from the root as the kernel does. The table's order can be another one.
    Optional<Mount> visible = Optional.empty();
    Optional<Mount> next = above.stream().findFirst();
    for (int depth = 0; next.isPresent() && depth < above.size(); depth++) {
      visible = next;
      String id = next.get().id();
      next = above.stream().filter(it -> it.parent().equals(id) && !it.id().equals(id)).findFirst();
    }
    return visible.map(Mount::type);
  }

  private static String unescape(String field) {
    return OCTAL
        .matcher(field)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
  }

  static void requireLocal(Path directory, String type) {
    if (REMOTE.matcher(type.toLowerCase(Locale.ROOT)).matches()) {
      throw unsupported(directory, type);
    }
  }

  private static RuntimeException unsupported(Path directory, String type) {
    String message =
        "%s is on a file system (%s) that cannot be fenced. Use a local POSIX file system, such as"
            + " ext4 or XFS";
    return Failure.of(FailureCode.REJECTED, message.formatted(directory, type)).toException();
  }

  /** Returns the entry of {@code directory} with a name that the user chose. */
  static Path child(Path directory, String name) {
    Names.require("file name", name);
    if (name.contains("/")
        || name.equals(".")
        || name.equals("..")
        || name.equalsIgnoreCase(FenceDirectory.CONTROL)) {
      throw new IllegalArgumentException(
          "file name '%s' is not allowed: use a name without '/', other than '.', '..' and '%s'"
              .formatted(name, FenceDirectory.CONTROL));
    }
    return directory.resolve(name);
  }

  /** Lists a directory; a missing one is empty. */
  static List<Path> list(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw new IOException(e.getMessage(), e);
    }
    return List.copyOf(entries);
  }

  /** The matches of the entries whose whole name has the pattern. */
  static List<Matcher> matching(Path directory, Pattern pattern) throws IOException {
    return list(directory).stream()
        .map(entry -> pattern.matcher(entry.getFileName().toString()))
        .filter(Matcher::matches)
        .toList();
  }

  static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Makes a file's content, or a directory's entries, durable. */
  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** The JDK's message is often only a path. */
  static String describe(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "permission denied for " + e.getMessage();
    }
    return e.getClass().getSimpleName() + ": " + e.getMessage();
  }
}
