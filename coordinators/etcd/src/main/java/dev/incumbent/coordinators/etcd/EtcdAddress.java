package dev.incumbent.coordinators.etcd;

import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed etcd URI.
 *
 * @param endpoints the {@code HOST:PORT} of each member
 * @param prefix the prefix of every key, without a trailing slash
 * @param label the address for messages, without user, password and settings
 */
record EtcdAddress(
    List<String> endpoints,
    String prefix,
    Optional<Login> login,
    Optional<EtcdTls> tls,
    String label) {
  static final String SCHEME = "etcd";

  /** Where the elections are if the URI does not say it. */
  static final String DEFAULT_PREFIX = "/incumbent";

  static final String FORM =
      "expected"
          + " etcd://[USER[:PASSWORD]@]HOST[:PORT][,HOST[:PORT]…][/PREFIX][?tls=true&ca=FILE&cert=FILE&key=FILE]";

  private static final int DEFAULT_PORT = 2379;
  private static final int MAX_PORT = 65_535;
  private static final Pattern ENDPOINT =
      Pattern.compile("(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9._-]+)(?::([0-9]{1,5}))?");

  /** No colon: keys have one behind the prefix, so that no prefix reaches into another's keys. */
  private static final Pattern PREFIX = Pattern.compile("(/[A-Za-z0-9._-]+)+");

  /** Who asks. */
  record Login(String user, String password) {
    /** The name only. */
    @Override
    public String toString() {
      return user;
    }
  }

  /**
   * Looks at it, and at the files that it names; contacts no server.
   *
   * @param password for the URI's user, if the URI has none
   * @throws IllegalArgumentException naming what is wrong, and what is allowed
   */
  static EtcdAddress of(URI uri, Optional<String> password) {
    String authority = uri.getRawAuthority();
    if (authority == null) {
      // What follows may be anything.
      throw refused(SCHEME + ":…", "the host is missing");
    }
    int at = authority.lastIndexOf('@');
    String hosts = CoordinatorUri.decode(authority.substring(at + 1));
    String path = uri.getPath() == null ? "" : uri.getPath();
    String label = CoordinatorUri.of(SCHEME + "://" + hosts + path).toString();
    List<String> endpoints = endpoints(hosts, label);
    if (uri.getRawFragment() != null) {
      throw refused(label, "it contains '#' (in a password, write %23)");
    }
    return new EtcdAddress(
        endpoints,
        prefix(path, label),
        at < 0 ? Optional.empty() : Optional.of(login(authority.substring(0, at), password, label)),
        EtcdTls.of(Optional.ofNullable(uri.getRawQuery()), label),
        label);
  }

  private static List<String> endpoints(String hosts, String label) {
    List<String> endpoints = new ArrayList<>();
    for (String one : hosts.split(",", -1)) {
      Matcher parts = ENDPOINT.matcher(one);
      if (!parts.matches()) {
        throw refused(
            label,
            "'"
                + CoordinatorUri.of("//" + one).toString().substring(2)
                + "' is not a valid HOST:PORT");
      }
      int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
      if (port < 1 || port > MAX_PORT) {
        throw refused(label, "port " + port + " is out of range (1 to " + MAX_PORT + ")");
      }
      endpoints.add(parts.group(1) + ":" + port);
    }
    return List.copyOf(endpoints);
  }

  /** A slash more at its end is no other place: replicas that differ in it meet. */
  private static String prefix(String path, String label) {
    String prefix = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    if (prefix.isEmpty()) {
      return DEFAULT_PREFIX;
    }
    if (!PREFIX.matcher(prefix).matches()) {
      throw refused(
          label,
          "the prefix is invalid (use letters, digits, '.', '_' and '-', separated by"
              + " single slashes)");
    }
    return prefix;
  }

  private static Login login(String userInfo, Optional<String> password, String label) {
    String[] parts = userInfo.split(":", 2);
    String user = CoordinatorUri.decode(parts[0]);
    String secret = parts.length == 2 ? CoordinatorUri.decode(parts[1]) : password.orElse("");
    if (user.isEmpty() || secret.isEmpty()) {
      throw refused(
          label,
          user.isEmpty()
              ? "it has a password but no user"
              : "user '"
                  + user
                  + "' has no password (set it in the URI or in $"
                  + EtcdProvider.PASSWORD
                  + ")");
    }
    return new Login(user, secret);
  }

  static IllegalArgumentException refused(String label, String why) {
    return new IllegalArgumentException(
        "coordinator '" + label + "' is rejected: " + why + "; " + FORM);
  }

  /** The label only: the rest may be secret. */
  @Override
  public String toString() {
    return label;
  }
}
