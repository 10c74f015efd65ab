package dev.incumbent.cluster.folder;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/**
 * Creates files and directories that other users cannot access, because they hold stored values.
 * The umask decides what the owner and the group may do.
 */
@ApiStatus.Internal
public final class PrivateFiles {
  private static final String MODE = "unix:mode";
  private static final int OTHERS = 0b111;

  private PrivateFiles() {}

  /** Opens a file for writing, and creates it if it is missing. */
  public static FileChannel open(Path file, OpenOption... more) throws IOException {
    Set<OpenOption> options = new HashSet<>(List.of(more));
    options.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    return FileChannel.open(file, options, permissions(file, "rw-rw----"));
  }

  static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, permissions(directory, "rwxrwx---"));
  }

  /** Closes what an earlier release has created. It keeps all other bits, such as setgid. */
  public static void restrict(Path path) {
    try {
      if (Files.getAttribute(path, MODE) instanceof Integer mode && (mode & OTHERS) != 0) {
        Files.setAttribute(path, MODE, mode & ~OTHERS);
      }
    } catch (IOException | UnsupportedOperationException _) {
      // Another user owns it, or the mount decides the modes.
    }
  }

  private static FileAttribute<?>[] permissions(Path path, String most) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(most))
        }
        : new FileAttribute<?>[0];
  }
}
