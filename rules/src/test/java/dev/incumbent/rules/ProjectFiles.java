package dev.incumbent.rules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The project's files: all but those that {@code .gitignore} names, and those that a user has saved
 * in the root directory. Git is not asked, so that a source archive is checked in the same way.
 */
final class ProjectFiles {
  /** The folder of the root pom. */
  static final Path ROOT =
      Path.of(Objects.requireNonNull(System.getProperty("project.root"), "project.root"));

  private static final Pattern ROOT_FILE =
      Pattern.compile("[A-Z_]+\\.md|LICENSE|pom\\.xml|incumbent|verify|mvnw(\\.cmd)?|\\.git\\w+");

  private ProjectFiles() {}

  /** Paths relative to the root, in order, with forward slashes. */
  static List<String> list() {
    return list(ROOT);
  }

  static List<String> list(Path root) {
    try {
      Collector collector = new Collector(root);
      Files.walkFileTree(root, collector);
      return collector.files.stream().sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The text of a file; of one that is not text, at least what of it is. */
  static String read(String file) {
    try {
      return new String(Files.readAllBytes(ROOT.resolve(file)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Collector extends SimpleFileVisitor<Path> {
    private final Path root;
    private final List<PathMatcher> ignored;
    private final List<String> files = new ArrayList<>();

    Collector(Path root) throws IOException {
      this.root = root;
      this.ignored =
          Stream.concat(Stream.of(".git"), Files.readAllLines(root.resolve(".gitignore")).stream())
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .map(line -> matcher(line.replaceFirst("/$", "")))
              .toList();
    }

    /** A pattern with a leading slash matches a path from the root, and any other a name. */
    private PathMatcher matcher(String pattern) {
      PathMatcher glob =
          root.getFileSystem().getPathMatcher("glob:" + pattern.replaceFirst("^/", ""));
      return pattern.startsWith("/") ? glob : path -> glob.matches(path.getFileName());
    }

    private boolean isIgnored(Path path) {
      Path relative = root.relativize(path);
      return ignored.stream().anyMatch(it -> it.matches(relative));
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      return isIgnored(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      String name = root.relativize(file).toString().replace('\\', '/');
      if (!isIgnored(file) && (name.contains("/") || ROOT_FILE.matcher(name).matches())) {
        files.add(name);
      }
      return FileVisitResult.CONTINUE;
    }
  }
}
