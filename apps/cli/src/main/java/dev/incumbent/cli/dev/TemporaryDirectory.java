package dev.incumbent.cli.dev;

import dev.incumbent.cli.CommandFailedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** A temporary directory that is deleted with its contents when closed. */
public final class TemporaryDirectory implements AutoCloseable {
  private final Path path;

  /**
   * Creates the directory.
   *
   * @throws CommandFailedException if it cannot be created
   */
  public TemporaryDirectory(String prefix) {
    try {
      path = Files.createTempDirectory(prefix);
    } catch (IOException e) {
      throw CommandFailedException.failed(
          "cannot create a temporary directory in "
              + System.getProperty("java.io.tmpdir")
              + " ("
              + e
              + "). Set TMPDIR to a writable directory");
    }
  }

  public Path path() {
    return path;
  }

  /** Idempotent, and tolerates concurrent deletions. */
  @Override
  public void close() {
    try {
      var _ = Files.walkFileTree(path, new Deletion());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + path, e);
    }
  }

  private static final class Deletion extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.deleteIfExists(file);
      return FileVisitResult.CONTINUE;
    }

    /** Either the file is already deleted, or deleting its directory will report the failure. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
        throws IOException {
      Files.deleteIfExists(directory);
      return FileVisitResult.CONTINUE;
    }
  }
}
