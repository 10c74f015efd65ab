package dev.incumbent.cli.certs;

import dev.incumbent.cli.CommandFailedException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * Reads and writes files that hold private keys. A file appears completely or not at all, and no
 * other user can read it at any time. Every error is a {@link CommandFailedException}.
 */
final class KeyFiles {
  private static final long MAX_BYTES = 256 << 20;

  private KeyFiles() {}

  static String read(Path file) {
    try {
      if (Files.size(file) > MAX_BYTES || !Files.isRegularFile(file)) {
        throw CommandFailedException.badInput("cannot read '" + file + "': expected a PEM file");
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw failure("read", file, e);
    }
  }

  /** Creates the file with mode 0600, and fails if it exists. */
  static void create(Path file, String text) {
    try {
      Path temporary = temporary(file, text);
      try {
        Files.move(temporary, file);
      } finally {
        Files.deleteIfExists(temporary);
      }
      syncDirectory(file);
    } catch (IOException e) {
      throw failure("write", file, e);
    }
  }

  /** Creates or replaces the file. Its owner, and a group that could read it, still can. */
  static void replace(Path file, String text) {
    if (!Files.exists(file)) {
      create(file, text);
      return;
    }
    try {
      Path target = file.toRealPath();
      if (!Files.isRegularFile(target)) {
        throw new IOException("it is not a regular file");
      }
      Path temporary = temporary(target, text);
      try {
        keepReaders(target, temporary);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(temporary);
      }
      syncDirectory(target);
    } catch (IOException e) {
      throw failure("write", file, e);
    }
  }

  /** A temporary file is created with mode 0600. */
  private static Path temporary(Path file, String text) throws IOException {
    Path temporary = Files.createTempFile(directoryOf(file), ".incumbent-", ".tmp");
    try {
      return Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    } catch (IOException e) {
      Files.deleteIfExists(temporary);
      throw e;
    }
  }

  private static void keepReaders(Path old, Path replacement) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(replacement, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
    if (before.permissions().contains(PosixFilePermission.GROUP_READ)
        && !before.permissions().contains(PosixFilePermission.OTHERS_READ)) {
      view.setGroup(before.group());
      view.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
    }
    view.setOwner(before.owner());
  }

  private static void syncDirectory(Path file) {
    try (FileChannel directory = FileChannel.open(directoryOf(file))) {
      directory.force(true);
    } catch (IOException _) {
      // Not every file system can sync a directory, and the file is already in place.
    }
  }

  static Path directoryOf(Path file) {
    return Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
  }

  static CommandFailedException failure(String verb, Path file, IOException error) {
    String cause = String.valueOf(error.getMessage());
    if (error instanceof NoSuchFileException) {
      cause = "no such file or directory";
    } else if (error instanceof AccessDeniedException) {
      cause = "permission denied";
    } else if (error instanceof FileAlreadyExistsException) {
      cause = "a file of that name exists";
    }
    return CommandFailedException.badInput("cannot " + verb + " '" + file + "': " + cause);
  }
}
