package dev.incumbent.coordinators.consul;

import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * A parsed Consul URI.
 *
 * @param agent the HTTP or HTTPS address of a Consul agent, without a trailing slash
 * @param prefix the prefix of all keys, without a trailing slash
 * @param label the address for messages, without settings
 * @param token sent with each request; never printed
 * @param tokenFile holds a token that takes precedence whenever the file is readable
 * @param trust the CAs for the agent's certificate; empty for the JVM's trust store
 */
record ConsulAddress(
    String agent,
    String prefix,
    String label,
    Optional<String> token,
    Optional<Path> tokenFile,
    Optional<SSLContext> trust) {
  static final String FORM =
      "expected consul://HOST[:PORT][/PREFIX][?token=TOKEN][&tls=true][&ca=FILE]";

  private static final String DEFAULT_PREFIX = "incumbent";
  private static final int PORT = 8_500;
  private static final int TLS_PORT = 8_501;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_PREFIX = 200;
  private static final Set<String> SETTINGS = Set.of("token", "tls", "ca");

  /** What every version of Consul takes as a part of a key. */
  private static final String FOLDER = "[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*";

  private static final Pattern PREFIX = Pattern.compile(FOLDER + "(/" + FOLDER + ")*");

  /**
   * Parses the URI without contacting a server.
   *
   * @param environment supplies the token or its file if the URI has no token
   * @throws IllegalArgumentException with the cause and the expected form
   */
  static ConsulAddress of(URI uri, Map<String, String> environment) {
    String place = CoordinatorUri.of(uri.toString()).toString();
    if (uri.getRawUserInfo() != null) {
      throw refused(place, "the token must be given as a setting, not before the host");
    }
    if (uri.getHost() == null) {
      throw refused(place, "the host is missing or invalid (use letters, digits, '.' and '-')");
    }
    if (uri.getPort() == 0 || uri.getPort() > MAX_PORT) {
      throw refused(place, "port " + uri.getPort() + " is out of range (1 to " + MAX_PORT + ")");
    }
    if (uri.getRawFragment() != null) {
      throw refused(place, "it contains '#' (in a token, write %23)");
    }
    Map<String, String> settings = settings(uri, place);
    boolean secure = isSecure(settings, place);
    Optional<SSLContext> trust =
        Optional.ofNullable(settings.get("ca")).map(file -> OwnTrust.in(file, place));
    int port = uri.getPort() > 0 ? uri.getPort() : secure ? TLS_PORT : PORT;
    String at = uri.getHost() + ":" + port;
    String prefix = prefix(uri, place);
    return new ConsulAddress(
        (secure ? "https://" : "http://") + at,
        prefix,
        "consul://" + at + "/" + prefix,
        token(settings, variable(environment, ConsulProvider.TOKEN), place),
        variable(environment, ConsulProvider.TOKEN_FILE)
            .filter(it -> !settings.containsKey("token"))
            .map(Path::of),
        trust);
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(it -> !it.isEmpty());
  }

  private static String prefix(URI uri, String place) {
    String path = uri.getRawPath().replaceFirst("^/", "").replaceFirst("/$", "");
    if (path.isEmpty()) {
      return DEFAULT_PREFIX;
    }
    if (path.length() > MAX_PREFIX || !PREFIX.matcher(path).matches()) {
      throw refused(
          place,
          "prefix '"
              + path
              + "' is invalid (use at most "
              + MAX_PREFIX
              + " letters, digits, '-', '_' and single '.' and '/')");
    }
    return path;
  }

  private static Map<String, String> settings(URI uri, String place) {
    Map<String, String> settings = new TreeMap<>();
    String query = uri.getRawQuery();
    if (query == null) {
      return settings;
    }
    for (String setting : query.split("&", -1)) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2 || !SETTINGS.contains(parts[0])) {
        throw refused(place, "it has a setting other than token=…, tls=… and ca=…");
      }
      String value = CoordinatorUri.decode(parts[1]);
      if (settings.put(parts[0], value) != null) {
        throw refused(place, "setting '" + parts[0] + "' is given twice");
      }
    }
    return settings;
  }

  private static boolean isSecure(Map<String, String> settings, String place) {
    boolean hasCa = settings.containsKey("ca");
    return switch (settings.getOrDefault("tls", hasCa ? "true" : "false")) {
      case "true" -> true;
      case "false" -> {
        if (hasCa) {
          throw refused(place, "ca=… requires tls=true");
        }
        yield false;
      }
      default -> throw refused(place, "tls must be true or false");
    };
  }

  private static Optional<String> token(
      Map<String, String> settings, Optional<String> other, String place) {
    Optional<String> token = Optional.ofNullable(settings.get("token")).or(() -> other);
    if (token.filter(it -> !AclToken.isValid(it)).isPresent()) {
      throw refused(place, "the token is empty or contains an invalid character");
    }
    return token;
  }

  static IllegalArgumentException refused(String place, String why) {
    return new IllegalArgumentException(
        "coordinator '" + place + "' is rejected: " + why + "; " + FORM);
  }

  /** The label only: the rest may be secret. */
  @Override
  public String toString() {
    return label;
  }
}
