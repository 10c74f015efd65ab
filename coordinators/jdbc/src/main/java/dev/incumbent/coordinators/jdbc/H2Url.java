package dev.incumbent.coordinators.jdbc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates H2 URLs. */
final class H2Url {
  private static final Pattern PLACE =
      Pattern.compile(
          "jdbc:h2:((tcp|ssl)://[^/]+/.+|mem:.*|(file:)?(/|~/|\\./|[A-Za-z]:[/\\\\]).+)");

  /** A single server, by name or address. Other forms of the URL are left to the driver. */
  private static final Pattern SERVER =
      Pattern.compile("jdbc:h2:(?:tcp|ssl)://([^/:,\\[\\]]+)(?::([0-9]{1,5}))?/");

  /** H2's cluster mode, in which each server has a copy of the database. */
  private static final Pattern SERVERS = Pattern.compile("jdbc:h2:(tcp|ssl)://[^/]*,.*");

  private static final String DEFAULT_PORT = "9092";

  private H2Url() {}

  /**
   * @throws IllegalArgumentException if the URL selects a mode that cannot hold elections
   */
  static void require(String url, String label) {
    if (!PLACE.matcher(label).matches()) {
      throw JdbcAddress.refused(
          label,
          "it must name a server, an in-memory database, or a path that starts with /, ~/"
              + " or ./");
    }
    if (SERVERS.matcher(label).matches()) {
      throw JdbcAddress.refused(
          label,
          "in a network partition, each of these H2 servers would elect its own leader."
              + " Name only one server");
    }
    for (String setting : url.substring(label(url).length()).split(";", -1)) {
      requireSetting(setting.strip().toUpperCase(Locale.ROOT), label);
    }
  }

  /** If the URL names a server, opens and closes a socket to check that it is listening. */
  static void reach(String url, int timeoutMillis) throws SQLException {
    Matcher server = SERVER.matcher(url);
    if (!server.lookingAt()) {
      return;
    }
    String port = server.group(2) == null ? DEFAULT_PORT : server.group(2);
    String host = server.group(1);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, Integer.parseInt(port)), timeoutMillis);
    } catch (IOException e) {
      throw new SQLException(
          "no H2 server at " + host + ":" + port + ": " + e.getMessage(), "08001", e);
    }
  }

  private static String label(String url) {
    return url.split(";", 2)[0];
  }

  private static void requireSetting(String setting, String label) {
    if (setting.startsWith("AUTO_SERVER=") && !setting.endsWith("=FALSE")) {
      throw JdbcAddress.refused(
          label,
          "with AUTO_SERVER, the first process serves the others, and all of them hang"
              + " while it is paused. Start an H2 server instead");
    }
    if (setting.startsWith("AUTO_RECONNECT=") && !setting.endsWith("=FALSE")) {
      throw JdbcAddress.refused(
          label,
          "with AUTO_RECONNECT, the driver may repeat a successful write and report it as"
              + " rejected. Remove the setting");
    }
    if (setting.startsWith("FILE_LOCK=")
        && !setting.endsWith("=FS")
        && !setting.endsWith("=FILE")) {
      throw JdbcAddress.refused(
          label, "without H2's file lock, two processes can corrupt the database");
    }
    if (setting.startsWith("IGNORECASE=") || setting.startsWith("MODE=")) {
      throw JdbcAddress.refused(
          label, "a setting changes how names are compared, but election names must match exactly");
    }
  }
}
