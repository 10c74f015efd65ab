package dev.incumbent.coordinators.jdbc;

import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates MySQL and MariaDB URLs.
 *
 * <p>Each server in the URL is passed to the driver separately. Given several, both drivers
 * reconnect and resend statements on their own, so a write could conflict with its own first
 * attempt and be reported as rejected.
 *
 * <p>Source: the drivers' lists of connection settings, {@code PropertyKey} and {@code
 * Configuration}.
 */
final class MysqlUrl {
  private static final String HOST = "(?:[\\w.-]+|\\[[\\p{XDigit}:.%]+])(?::\\d{1,5})?";

  private static final Pattern PLACE =
      Pattern.compile(
          "jdbc:(mysql|mariadb):(?:sequential:)?//([^/@]*@)?("
              + HOST
              + "(?:,"
              + HOST
              + ")*)(/[^/?;]+)(\\?.*)?");

  /** Settings that let the driver repeat a statement, or give a session to several users. */
  private static final Pattern REPEATING =
      Pattern.compile("autoreconnect.*|transactionreplay.*|pool|.*interceptors");

  /** Settings that let a server read this process's files or make it deserialize objects. */
  private static final Pattern OPENING = Pattern.compile("allow.*infile.*|autodeserialize");

  private static final Pattern CHARACTERS =
      Pattern.compile("characterencoding|connectioncollation|characterset.*");

  private static final Pattern UTF_8 = Pattern.compile("utf-?8(mb4.*)?");

  private MysqlUrl() {}

  /**
   * @throws IllegalArgumentException if the URL's form or settings are unsafe for elections
   */
  static void require(String url, String label) {
    Matcher place = PLACE.matcher(url);
    if (!place.matches()) {
      throw JdbcAddress.refused(
          label,
          "it must name servers and a database, as in //HOST:PORT,HOST:PORT/DATABASE. The"
              + " writable server is used; load-balancing modes are not supported, because they"
              + " read from replicas");
    }
    String settings = place.group(5) == null ? "" : place.group(5).substring(1);
    for (String setting : settings.split("&", -1)) {
      String[] parts = setting.split("=", 2);
      requireSetting(parts[0], parts.length == 1 ? "" : parts[1], label);
    }
  }

  private static void requireSetting(String name, String value, String label) {
    String lower = name.toLowerCase(Locale.ROOT);
    String meant = value.toLowerCase(Locale.ROOT);
    if (lower.contains("%")) {
      throw JdbcAddress.refused(
          label, "the name of a setting is percent-encoded. Write it literally");
    }
    boolean off = meant.equals("false") || meant.isEmpty();
    if (REPEATING.matcher(lower).matches() && !off) {
      throw JdbcAddress.refused(
          label,
          "with "
              + name
              + ", the driver may repeat a successful write and report it as rejected. Remove"
              + " the setting");
    }
    if (OPENING.matcher(lower).matches() && !off) {
      throw JdbcAddress.refused(
          label, "with " + name + ", the server can read this machine's files. Remove the setting");
    }
    if (CHARACTERS.matcher(lower).matches() && !UTF_8.matcher(meant).matches()) {
      throw JdbcAddress.refused(
          label, name + " would corrupt election names. Remove the setting, or set it to UTF-8");
    }
  }

  /** Falls back to MariaDB's driver, which also supports MySQL, if MySQL's own is missing. */
  static String forDriver(String url, Predicate<String> isTaken) {
    String other = url.replaceFirst("^jdbc:mysql:", "jdbc:mariadb:");
    return isTaken.test(url) || !isTaken.test(other) ? url : other;
  }
}
