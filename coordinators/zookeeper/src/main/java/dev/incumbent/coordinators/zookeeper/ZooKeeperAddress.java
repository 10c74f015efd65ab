package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.UriSettings;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.common.PathUtils;

/**
 * A parsed ZooKeeper URI: the ensemble's servers and the root node of all records.
 *
 * @param servers the connect string, {@code HOST:PORT,…}
 * @param root the path of the root node
 * @param login the current {@code USER:PASSWORD}, if there is a user
 * @param encrypted whether connections use TLS
 */
record ZooKeeperAddress(
    String servers, String root, Optional<Supplier<String>> login, boolean encrypted) {
  static final String FORM =
      "expected zookeeper://[USER[:PASSWORD]@]HOST[:PORT][,HOST[:PORT]…]/PATH[?tls=true]";

  private static final String SCHEME = "zookeeper";
  private static final int DEFAULT_PORT = 2181;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_ROOT_BYTES = 255;

  /** A host name or IP address (in brackets for IPv6), with an optional port. */
  private static final Pattern SERVER =
      Pattern.compile("(\\[[0-9a-fA-F:.%]+]|[^\\[\\]:\\s]+)(?::([0-9]{1,5}))?");

  /**
   * Parses the URI without contacting a server.
   *
   * @param environment supplies the user's password if the URI has none
   * @throws IllegalArgumentException with the cause and the expected form
   */
  static ZooKeeperAddress of(URI uri, Map<String, String> environment) {
    CoordinatorUri typed = CoordinatorUri.of(uri.toString());
    String label = typed.toString();
    if (typed.hasUnclearLogin()) {
      throw refused(
          label, "in a user or password, write '/', '?', '#' and '@' as %2F, %3F, %23 and %40");
    }
    String authority = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
    int at = authority.lastIndexOf('@');
    String hosts = authority.substring(at + 1);
    String root = uri.getPath() == null ? "" : uri.getPath();
    if (hosts.isEmpty()) {
      throw refused(label, "the host is missing");
    }
    List<String> servers = new ArrayList<>();
    for (String server : hosts.split(",", -1)) {
      servers.add(server(server, label));
    }
    requireRoot(root, label);
    if (uri.getFragment() != null) {
      throw refused(label, "it contains '#' (in a path, write %23)");
    }
    Optional<Supplier<String>> login =
        at < 0
            ? Optional.empty()
            : Optional.of(login(authority.substring(0, at), environment, label));
    return new ZooKeeperAddress(
        String.join(",", servers), root, login, isEncrypted(uri.getRawQuery(), label));
  }

  private static String server(String given, String label) {
    Matcher parts = SERVER.matcher(given);
    if (!parts.matches()) {
      throw refused(label, "'" + given + "' is not a valid HOST:PORT");
    }
    int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
    if (port < 1 || port > MAX_PORT) {
      throw refused(label, "port " + port + " is out of range (1 to " + MAX_PORT + ")");
    }
    return parts.group(1) + ":" + port;
  }

  private static void requireRoot(String root, String label) {
    if (root.length() < 2) {
      throw refused(label, "the path is missing (for example, /incumbent)");
    }
    if (root.equals("/zookeeper") || root.startsWith("/zookeeper/")) {
      throw refused(label, "the path /zookeeper is reserved by ZooKeeper");
    }
    if (root.getBytes(StandardCharsets.UTF_8).length > MAX_ROOT_BYTES) {
      throw refused(label, "its path is longer than " + MAX_ROOT_BYTES + " bytes");
    }
    try {
      PathUtils.validatePath(root);
    } catch (IllegalArgumentException e) {
      throw refused(label, "the path is invalid: " + e.getMessage());
    }
  }

  private static Supplier<String> login(
      String given, Map<String, String> environment, String label) {
    int colon = given.indexOf(':');
    String user = CoordinatorUri.decode(colon < 0 ? given : given.substring(0, colon));
    if (user.isEmpty() || user.contains(":")) {
      throw refused(label, "the user is empty or contains a colon");
    }
    Supplier<Optional<String>> password =
        colon < 0
            ? Secrets.reloading(ZooKeeperProvider.PASSWORD, environment)
            : () -> Optional.of(CoordinatorUri.decode(given.substring(colon + 1)));
    if (password.get().isEmpty()) {
      throw refused(
          label,
          "user '"
              + user
              + "' has no password (set it in the URI or in $"
              + ZooKeeperProvider.PASSWORD
              + ")");
    }
    return () -> user + ":" + password.get().orElseThrow();
  }

  private static boolean isEncrypted(String query, String label) {
    String tls =
        UriSettings.parse(query, why -> refused(label, why), "tls").getOrDefault("tls", "false");
    if (!tls.matches("true|false")) {
      throw refused(label, "tls must be true or false");
    }
    return tls.equals("true");
  }

  private static IllegalArgumentException refused(String label, String why) {
    return new IllegalArgumentException(
        "coordinator '" + label + "' is rejected: " + why + "; " + FORM);
  }

  /** Returns the address for messages, without user or password. */
  String label() {
    return SCHEME + "://" + servers + root;
  }

  /** Returns only the label, because the other fields contain secrets. */
  @Override
  public String toString() {
    return label();
  }
}
