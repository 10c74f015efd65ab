package dev.incumbent.coordinators.etcd;

import dev.incumbent.client.store.TlsFiles;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.UriSettings;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * A parsed etcd URI.
 *
 * @param endpoints the {@code HOST:PORT} of each member
 * @param prefix the prefix of every key, without a trailing slash
 * @param quotaBytes etcd's space quota, if the URI gives it
 * @param label the address for messages, without user, password and settings
 */
record EtcdAddress(
    List<String> endpoints,
    String prefix,
    Optional<Login> login,
    Optional<SSLContext> tls,
    OptionalLong quotaBytes,
    String label) {
  static final String SCHEME = "etcd";

  /** The key prefix if the URI has no path. */
  static final String DEFAULT_PREFIX = "/incumbent";

  static final String FORM =
      "expected"
          + " etcd://[USER[:PASSWORD]@]HOST[:PORT][,HOST[:PORT]…][/PREFIX][?tls=true&ca=FILE&cert=FILE&key=FILE&quota=BYTES]";

  private static final int DEFAULT_PORT = 2379;
  private static final int MAX_PORT = 65_535;
  private static final Pattern ENDPOINT =
      Pattern.compile("(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9._-]+)(?::([0-9]{1,5}))?");

  /** Excludes colons: keys contain one after the prefix, so two prefixes never share keys. */
  private static final Pattern PREFIX = Pattern.compile("(/[A-Za-z0-9._-]+)+");

  /** The credentials of an etcd user. */
  record Login(String user, Supplier<Optional<String>> password) {
    /** Returns only the user name. */
    @Override
    public String toString() {
      return user;
    }
  }

  /**
   * Parses the URI and reads the files that it names, without contacting a server.
   *
   * @param environment supplies the user's password if the URI has none
   * @throws IllegalArgumentException with the cause and the expected form
   */
  static EtcdAddress of(URI uri, Map<String, String> environment) {
    String authority = uri.getRawAuthority();
    if (authority == null) {
      // Omit the rest of the URI, which may contain secrets.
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
    Map<String, String> settings =
        UriSettings.parse(
            uri.getRawQuery(), why -> refused(label, why), "tls", "ca", "cert", "key", "quota");
    String quota = settings.remove("quota");
    if (quota != null && !quota.matches("[1-9][0-9]{5,17}")) {
      throw refused(label, "quota must be the members' --quota-backend-bytes, such as 2147483648");
    }
    return new EtcdAddress(
        endpoints,
        prefix(path, label),
        at < 0
            ? Optional.empty()
            : Optional.of(login(authority.substring(0, at), environment, label)),
        tls(settings, label),
        quota == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(quota)),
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

  /** Ignores a trailing slash, so that URIs with and without one share their elections. */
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

  private static Optional<SSLContext> tls(Map<String, String> settings, String label) {
    String wanted = Objects.toString(settings.remove("tls"), "" + !settings.isEmpty());
    if (!wanted.matches("true|false")) {
      throw refused(label, "tls must be true or false");
    }
    if (wanted.equals("false") && !settings.isEmpty()) {
      throw refused(label, "tls=false cannot be combined with " + settings.keySet());
    }
    try {
      return wanted.equals("true") ? Optional.of(TlsFiles.context(settings)) : Optional.empty();
    } catch (IllegalArgumentException e) {
      throw refused(label, String.valueOf(e.getMessage()));
    }
  }

  private static Login login(String userInfo, Map<String, String> environment, String label) {
    String[] parts = userInfo.split(":", 2);
    String user = CoordinatorUri.decode(parts[0]);
    Supplier<Optional<String>> secret =
        parts.length == 2
            ? () -> Optional.of(CoordinatorUri.decode(parts[1]))
            : Secrets.reloading(EtcdProvider.PASSWORD, environment);
    if (user.isEmpty() || secret.get().orElse("").isEmpty()) {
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

  /** Returns only the label, because the other fields may contain secrets. */
  @Override
  public String toString() {
    return label;
  }
}
