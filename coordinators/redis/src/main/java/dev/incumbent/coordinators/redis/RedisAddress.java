package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.client.store.TlsFiles;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.UriSettings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jetbrains.annotations.ApiStatus;

/**
 * A parsed {@code redis:} or {@code rediss:} URI. Public only for the Redis fence; not a stable
 * API.
 *
 * <p>Immutable and thread-safe. {@link #toString} contains no secret.
 */
@ApiStatus.Internal
public final class RedisAddress {
  static final String PASSWORD = "INCUMBENT_REDIS_PASSWORD";
  static final String SENTINEL_PASSWORD = "INCUMBENT_REDIS_SENTINEL_PASSWORD";

  private static final String FORM =
      "Expected redis[s]://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE][/NAME][?SETTINGS]";
  private static final Pattern PARTS =
      Pattern.compile(
          "rediss?://(?<hosts>[^/?#]+)(?:/(?<database>\\d+))?(?:/(?<name>[^?#]*?))?/?"
              + "(?:\\?(?<query>[^#]*))?");
  private static final Pattern HOST =
      Pattern.compile("(?:([\\w.-]+)|\\[([\\p{XDigit}:.]+)])(?::(\\d{1,5}))?");
  private static final Pattern NAME = Pattern.compile("[\\w.:-]{1,200}");

  /** An optional user name, and the current password. */
  record Login(Optional<String> user, Supplier<Optional<String>> password, String variable) {
    /** Returns the arguments of {@code AUTH}; none if the server needs no login. */
    List<String> arguments() {
      return Stream.concat(user.stream(), password.get().stream()).toList();
    }

    @Override
    public String toString() {
      return variable;
    }
  }

  private final CoordinatorUri uri;
  private final Map<String, String> settings;
  private final List<InetSocketAddress> hosts;
  private final int database;
  private final Optional<String> name;
  private final Login login;
  private final Login sentinelLogin;
  private final Optional<SSLContext> tls;

  private RedisAddress(CoordinatorUri uri, Map<String, String> environment) {
    this.uri = uri;
    Matcher parts = PARTS.matcher(uri.withoutUserInfo());
    if (!parts.matches()) {
      throw new IllegalArgumentException("it is not a Redis URI. " + FORM);
    }
    settings =
        UriSettings.parse(
            parts.group("query"),
            IllegalArgumentException::new,
            "sentinel",
            "sentinel-user",
            "ca",
            "cert",
            "key");
    if (settings.containsKey("sentinel-user") && !settings.containsKey("sentinel")) {
      throw new IllegalArgumentException("sentinel-user requires sentinel=PRIMARY");
    }
    hosts = parseHosts(parts.group("hosts"), settings.containsKey("sentinel"));
    database = parseDatabase(Optional.ofNullable(parts.group("database")).orElse("0"));
    name = Optional.ofNullable(parts.group("name")).filter(it -> !it.isEmpty());
    name.ifPresent(RedisAddress::requireName);
    login =
        login(
            uri.userInfo().map(CoordinatorUri.UserInfo::user),
            uri.userInfo().flatMap(CoordinatorUri.UserInfo::password),
            PASSWORD,
            environment);
    sentinelLogin =
        login(setting("sentinel-user"), Optional.empty(), SENTINEL_PASSWORD, environment);
    boolean encrypted = uri.scheme().equals("rediss");
    if (!encrypted && List.of("ca", "cert", "key").stream().anyMatch(settings::containsKey)) {
      throw new IllegalArgumentException("ca, cert and key require TLS. Use rediss://");
    }
    tls = encrypted ? Optional.of(TlsFiles.context(settings)) : Optional.empty();
  }

  /**
   * Parses a URI, and reads the passwords and certificates that it needs.
   *
   * @param what "coordinator" or "fence", for messages
   * @throws IllegalArgumentException if any of them is invalid
   */
  public static RedisAddress of(String what, CoordinatorUri uri, Map<String, String> environment) {
    var _ = uri.toUri(what);
    try {
      return new RedisAddress(uri, environment);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          uri.redact("%s '%s' is invalid: ".formatted(what, uri)) + e.getMessage());
    }
  }

  /**
   * Validates and returns a key prefix or a scope.
   *
   * @throws IllegalArgumentException if it is too long, or has a character that is not allowed
   */
  public static String requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a Redis prefix or scope must have 1 to 200 letters, digits, '_', '-', '.' or ':'");
    }
    return name;
  }

  private static List<InetSocketAddress> parseHosts(String list, boolean sentinels) {
    List<InetSocketAddress> hosts = new ArrayList<>();
    for (String one : list.split(",", -1)) {
      Matcher host = HOST.matcher(one);
      if (!host.matches()) {
        throw new IllegalArgumentException("a host or port is malformed. " + FORM);
      }
      int standardPort = sentinels ? 26379 : 6379;
      int port = host.group(3) == null ? standardPort : Integer.parseInt(host.group(3));
      if (port < 1 || port > 65_535) {
        throw new IllegalArgumentException("a port is out of range. Use 1 to 65535");
      }
      String hostName = host.group(1) == null ? host.group(2) : host.group(1);
      hosts.add(InetSocketAddress.createUnresolved(hostName, port));
    }
    if (hosts.size() > 1 && !sentinels) {
      throw new IllegalArgumentException(
          "it has several hosts. Name only the primary, or list Sentinels and add"
              + " ?sentinel=PRIMARY. Redis Cluster is not supported");
    }
    return List.copyOf(hosts);
  }

  private static int parseDatabase(String digits) {
    if (digits.length() > 9) {
      throw new IllegalArgumentException("the database number is too large. " + FORM);
    }
    return Integer.parseInt(digits);
  }

  private static Login login(
      Optional<String> user,
      Optional<String> inUri,
      String variable,
      Map<String, String> environment) {
    Supplier<Optional<String>> password =
        inUri.orElse("").isEmpty() ? Secrets.reloading(variable, environment) : () -> inUri;
    Optional<String> named = user.filter(it -> !it.isEmpty());
    if (named.isPresent() && password.get().isEmpty()) {
      throw new IllegalArgumentException(
          "it has a user but no password. Set $%1$s or $%1$s_FILE".formatted(variable));
    }
    return new Login(named, password, variable);
  }

  private Optional<String> setting(String key) {
    return Optional.ofNullable(settings.get(key));
  }

  /** Returns the path after the database number: a key prefix, or a fence's scope. */
  public Optional<String> name() {
    return name;
  }

  /** The Redis server, or the Sentinels if Sentinel is used. */
  List<InetSocketAddress> hosts() {
    return hosts;
  }

  /** The name under which the Sentinels monitor the primary; empty without Sentinel. */
  Optional<String> sentinel() {
    return setting("sentinel");
  }

  int database() {
    return database;
  }

  Login login() {
    return login;
  }

  Login sentinelLogin() {
    return sentinelLogin;
  }

  Optional<SSLContext> tls() {
    return tls;
  }

  /** An id that depends only on the location, not on credentials or on the order of hosts. */
  String derivedId(String prefix) {
    List<String> sorted = hosts.stream().map(RedisAddress::describe).sorted().toList();
    String location =
        String.join("/", String.join(",", sorted), sentinel().orElse(""), "" + database, prefix);
    return UUID.nameUUIDFromBytes(location.getBytes(UTF_8)).toString();
  }

  static String describe(InetSocketAddress host) {
    return host.getHostString() + ":" + host.getPort();
  }

  @Override
  public String toString() {
    return uri.toString();
  }
}
