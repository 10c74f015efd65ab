package dev.incumbent.cli;

import dev.incumbent.spi.CoordinatorUri;
import java.io.File;

/** Keeps a command that only inspects a SQLite database from creating it. */
public final class DatabaseFile {
  private static final String SQLITE = "jdbc:sqlite:";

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
    String text = CoordinatorUri.of(url).text();
    if (!text.startsWith(SQLITE)) {
      return;
    }
    String path = text.substring(SQLITE.length()).split("\\?", 2)[0];
    boolean exists = new File(path).exists() || new File(CoordinatorUri.decode(path)).exists();
    if (!path.matches("(?s)|(file)?:.*") && !exists) {
      throw new IllegalArgumentException(
          "the SQLite database '%s' does not exist. Check the path, or start the application first"
              .formatted(new File(path).getAbsolutePath()));
    }
  }
}
