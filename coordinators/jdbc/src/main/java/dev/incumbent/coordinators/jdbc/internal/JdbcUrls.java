package dev.incumbent.coordinators.jdbc.internal;

import dev.incumbent.spi.CoordinatorUri;
import java.io.File;

/**
 * Translates a database's URL, as users and hosting providers write it, for its driver. It
 * validates nothing, because a fence or a job table can be in a database that could not hold
 * elections.
 */
public final class JdbcUrls {
  /** Allows a SQLite coordinator on a network mount. The driver would add it to the file's name. */
  public static final String SINGLE_HOST = "singleHost=true";

  private static final String SQLITE = "jdbc:sqlite:";

  private JdbcUrls() {}

  /**
   * Returns the URL without its {@linkplain CoordinatorUri#userInfo login}, which the caller must
   * pass to the driver. A user before the host replaces the setting {@code user}.
   */
  public static String forDriver(CoordinatorUri uri) {
    String url = uri.withoutUserInfo();
    if (uri.userInfo().filter(it -> !it.user().isEmpty()).isPresent()) {
      url = url.replaceAll("(?<=[?&])user=[^&]*&|[?&]user=[^&]*$", "");
    }
    if (url.startsWith(SQLITE)) {
      url = url.replaceAll("(?<=[?&])" + SINGLE_HOST + "&|[?&]" + SINGLE_HOST + "$", "");
    }
    String place = url.split(url.startsWith(SQLITE) ? "\\?" : ";", 2)[0];
    if (place.matches("jdbc:h2.*[:/][A-Za-z]:[/\\\\].*")) {
      // H2 decodes nothing, and only a path with a drive letter may contain spaces.
      return place.replace("%20", " ") + url.substring(place.length());
    }
    if (place.matches(SQLITE + "(?!(file)?:).+")) {
      return SQLITE + sqlitePath(place.substring(SQLITE.length())) + url.substring(place.length());
    }
    return url.replaceFirst("^(jdbc:postgresql://[^/?]+)(\\?|$)", "$1/$2")
        .replaceFirst("^(jdbc:postgresql:.*?[?&])channel_binding=", "$1channelBinding=");
  }

  /** Keeps an escape that is part of an existing name, where a fence may already be stored. */
  private static String sqlitePath(String path) {
    File throughLastEscape = new File(path.replaceFirst("(.*%[^/\\\\]*).*", "$1"));
    return throughLastEscape.exists() ? path : CoordinatorUri.decode(path);
  }
}
