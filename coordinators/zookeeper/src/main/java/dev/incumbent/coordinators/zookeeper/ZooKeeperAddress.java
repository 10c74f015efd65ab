package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;

/**
 * Where the elections are: an ensemble's servers and a node, below which all records are.
 *
 * @param servers as ZooKeeper's client takes them: {@code HOST:PORT,…}
 * @param root the node's path
 * @param login {@code USER:PASSWORD}, if there is a user
 * @param encrypted whether the connections are TLS
 */
record ZooKeeperAddress(String servers, String root, Optional<String> login, boolean encrypted) {
  static final String FORM =
      "allowed zookeeper://[USER[:PASSWORD]@]HOST[:PORT][,HOST[:PORT]…]/PATH[?tls=true]";

  private static final String SCHEME = "zookeeper";
  private static final int DEFAULT_PORT = 2181;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_ROOT_BYTES = 255;

  /** A name or an address, in brackets if it has colons. */
  private static final Pattern SERVER =
      Pattern.compile("(\\[[0-9a-fA-F:.%]+]|[^\\[\\]:\\s]+)(?::([0-9]{1,5}))?");

  /**
   * Looks at it; contacts no server.
   *
   * @param password of the URI's user, if it is not in the URI
   * @throws IllegalArgumentException naming what is wrong, and what is allowed
   */
  static ZooKeeperAddress of(URI uri, Optional<String> password) {
    CoordinatorUri typed = CoordinatorUri.of(uri.toString());
    String label = typed.toString();
    if (typed.hasUnclearLogin()) {
      throw refused(label, "in a login, '/', '?', '#' and '@' are written %2F, %3F, %23 and %40");
    }
    String authority = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
    int at = authority.lastIndexOf('@');
    String hosts = authority.substring(at + 1);
    String root = uri.getPath() == null ? "" : uri.getPath();
    if (hosts.isEmpty()) {
      throw refused(label, "it names no server");
    }
    List<String> servers = new ArrayList<>();
    for (String server : hosts.split(",", -1)) {
      servers.add(server(server, label));
    }
    requireRoot(root, label);
    if (uri.getFragment() != null) {
      throw refused(label, "no part of it begins with '#', which is written %23 in a path");
    }
    Optional<String> login =
        at < 0 ? Optional.empty() : Optional.of(login(authority.substring(0, at), password, label));
    return new ZooKeeperAddress(
        String.join(",", servers), root, login, isEncrypted(uri.getRawQuery(), label));
  }

  private static String server(String given, String label) {
    Matcher parts = SERVER.matcher(given);
    if (!parts.matches()) {
      throw refused(label, "'" + given + "' is no HOST:PORT");
    }
    int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
    if (port < 1 || port > MAX_PORT) {
      throw refused(label, "port " + port + " is out of range: allowed 1 to " + MAX_PORT);
    }
    return parts.group(1) + ":" + port;
  }

  private static void requireRoot(String root, String label) {
    if (root.length() < 2) {
      throw refused(label, "it names no node for the elections, such as /incumbent");
    }
    if (root.equals("/zookeeper") || root.startsWith("/zookeeper/")) {
      throw refused(label, "/zookeeper is ZooKeeper's own: choose another path");
    }
    if (root.getBytes(StandardCharsets.UTF_8).length > MAX_ROOT_BYTES) {
      throw refused(label, "its path is longer than " + MAX_ROOT_BYTES + " bytes");
    }
    try {
      PathUtils.validatePath(root);
    } catch (IllegalArgumentException e) {
      throw refused(label, "its path is none of ZooKeeper's: " + e.getMessage());
    }
  }

  private static String login(String given, Optional<String> password, String label) {
    int colon = given.indexOf(':');
    String user = CoordinatorUri.decode(colon < 0 ? given : given.substring(0, colon));
    if (user.isEmpty() || user.contains(":")) {
      throw refused(label, "its user is empty or has a colon");
    }
    if (colon < 0 && password.isEmpty()) {
      throw refused(
          label,
          "user '" + user + "' has no password, in the URI or in $" + ZooKeeperProvider.PASSWORD);
    }
    return user
        + ":"
        + (colon < 0 ? password.orElseThrow() : CoordinatorUri.decode(given.substring(colon + 1)));
  }

  private static boolean isEncrypted(String query, String label) {
    if (query == null || query.equals("tls=false")) {
      return false;
    }
    if (!query.equals("tls=true")) {
      // Whatever it is: it may be a secret at the wrong place.
      throw refused(label, "its only setting is tls=true or tls=false");
    }
    return true;
  }

  private static IllegalArgumentException refused(String label, String why) {
    return new IllegalArgumentException(
        "coordinator '" + label + "' is refused: " + why + ": " + FORM);
  }

  /** Who may use the nodes that are made: the user alone, or everybody if there is none. */
  List<ACL> access() {
    return login.isPresent() ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
  }

  /** What people may see: no user, no password. */
  String label() {
    return SCHEME + "://" + servers + root;
  }

  /** The label only: the rest is secret. */
  @Override
  public String toString() {
    return label();
  }
}
