package dev.incumbent.cli;

import dev.incumbent.spi.CoordinatorUri;
import java.io.File;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps a command that only inspects a database from creating its file. */
public final class DatabaseFile {
  private static final String SQLITE = "jdbc:sqlite:";
  private static final Pattern SQLITE_PATH = Pattern.compile(SQLITE + "(?!(?:file)?:)([^?]+)");
  private static final Pattern H2_PATH = Pattern.compile("jdbc:h2:(?:file:)?([./][^;]*)");

  private DatabaseFile() {}

  /** The coordinator's URI as a JDBC URL. It escapes a SQLite path, unlike the driver's URL. */
  public static String urlOf(String coordinator) {
    String text = CoordinatorUri.of(coordinator).text();
    return text.startsWith(SQLITE) ? CoordinatorUri.decode(text) : coordinator;
  }

  /**
   * Accepts every URL that is not a plain SQLite path.
   *
   * @throws IllegalArgumentException if the file does not exist
   */
  public static void requireExisting(String url) {
    Optional<File> missing = findMissing(url, SQLITE_PATH, "");
    if (missing.isPresent()) {
      throw new IllegalArgumentException(
          "the SQLite database '%s' does not exist. Check the path, or start the application first"
              .formatted(missing.get().getAbsolutePath()));
    }
  }

  /** Whether the URL is a plain SQLite or H2 path, at which a connection would create a file. */
  public static boolean isMissing(String url) {
    return findMissing(url, SQLITE_PATH, "").isPresent()
        || findMissing(url, H2_PATH, ".mv.db").isPresent();
  }

  private static Optional<File> findMissing(String url, Pattern form, String suffix) {
    return Optional.of(form.matcher(CoordinatorUri.of(url).text()))
        .filter(Matcher::lookingAt)
        .map(it -> it.group(1) + suffix)
        .filter(it -> !new File(it).exists() && !new File(CoordinatorUri.decode(it)).exists())
        .map(File::new);
  }
}
