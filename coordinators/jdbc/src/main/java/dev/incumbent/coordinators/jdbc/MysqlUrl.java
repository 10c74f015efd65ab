package dev.incumbent.coordinators.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  /** One server in any form: a host, {@code address=(host=…)}, or none with a socket factory. */
  private static final Pattern POOL_PLACE =
      Pattern.compile(
          "jdbc:\\w+:(?:sequential:)?//(?:[^/@]*@(?="
              + HOST
              + "/))?"
              + "((?:\\([^()]*\\)|[^/?,()])*+)(/[^/?;]*)?(\\?.*)?");

  /** A setting in the parentheses of an address. */
  private static final Pattern ADDRESS_SETTING =
      Pattern.compile("[(,]\\s*([^(),=]+?)\\s*=([^(),]*)");

  /** The application's own choices, which do not affect the elections' statements. */
  private static final Pattern OWN_CHOICE =
      Pattern.compile(
          "(?is)(allow\\w*infile\\w*|queryInterceptors)=.*"
              + "|(character\\w+|connectionCollation)=utf8(mb3|(mb3)?_\\w+)");

  private static final Pattern THREE_BYTES =
      Pattern.compile("(?i)(connectionCollation=utf8(mb3)?_|characterEncoding=utf8mb3)");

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
      requireSetting(setting, label);
    }
  }

  /**
   * Validates the URL of the application's pool.
   *
   * @return whether it names a database
   * @throws IllegalArgumentException if its form or settings are unsafe for elections
   */
  static boolean requireForPool(String url, String label) {
    Matcher place = POOL_PLACE.matcher(url);
    if (!place.matches()) {
      throw JdbcAddress.refused(
          label,
          "with several servers or a multi-host mode, the driver may read from a replica, or"
              + " repeat a write on another server and report it as rejected. Connect with a URL"
              + " instead of the data source, so that the servers are tried one at a time");
    }
    String query = Objects.requireNonNullElse(place.group(3), "?").substring(1);
    Stream<String> inAddress =
        ADDRESS_SETTING
            .matcher(place.group(1))
            .results()
            .map(it -> it.group(1) + "=" + it.group(2).strip());
    Stream.concat(Stream.of(query.split("&", -1)), inAddress)
        .filter(it -> !OWN_CHOICE.matcher(it).matches())
        .forEach(it -> requireSetting(it, label));
    return place.group(2) != null && place.group(2).length() > 1;
  }

  /** Whether the URL selects utf8mb3, which lacks the characters of four bytes. */
  static boolean isUtf8mb3(String url) {
    return THREE_BYTES.matcher(url).find();
  }

  /** The database that a connection uses, whatever its URL says; empty if none is selected. */
  static String findDatabase(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT DATABASE()")) {
      return Objects.requireNonNullElse(rows.next() ? rows.getString(1) : null, "");
    }
  }

  private static void requireSetting(String setting, String label) {
    String[] parts = setting.split("=", 2);
    String name = parts[0];
    String lower = name.toLowerCase(Locale.ROOT);
    String meant = parts.length == 1 ? "" : parts[1].toLowerCase(Locale.ROOT);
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
