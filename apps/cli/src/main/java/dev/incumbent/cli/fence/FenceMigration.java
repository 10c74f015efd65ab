package dev.incumbent.cli.fence;

import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.spi.CoordinatorUri;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the migration that the JDBC fence or the queue ships for its table. */
public final class FenceMigration {
  private static final Pattern DATABASE = Pattern.compile("jdbc:(\\w+):");

  private FenceMigration() {}

  /**
   * Returns the statements for the type of database that the URL names.
   *
   * @param part "fence" or "queue"
   */
  public static List<String> statements(String part, String url) {
    Matcher database = DATABASE.matcher(CoordinatorUri.of(url).text());
    String type = database.lookingAt() ? database.group(1) : "none";
    String path = "/incumbent/%1$s/flyway/%2$s/R__incumbent_%1$s.sql".formatted(part, type);
    try (InputStream sql = JdbcFence.class.getResourceAsStream(path)) {
      if (sql == null) {
        throw new IllegalArgumentException(
            "the "
                + part
                + "'s table requires a SQL database: give jdbc:postgresql:, jdbc:mysql:,"
                + " jdbc:mariadb:, jdbc:h2: or jdbc:sqlite:");
      }
      String text = new String(sql.readAllBytes(), StandardCharsets.UTF_8);
      return List.of(text.replaceAll("--.*\\R", "").split(";\\s*", 0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
