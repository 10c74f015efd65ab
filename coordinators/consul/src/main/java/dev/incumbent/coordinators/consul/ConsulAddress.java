package dev.incumbent.coordinators.consul;

import dev.incumbent.client.store.TlsFiles;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.UriSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A parsed Consul URI.
 *
 * @param agent the HTTP or HTTPS address of a Consul agent, without a trailing slash
 * @param prefix the prefix of all keys, without a trailing slash
 * @param label the address for messages, without settings
 * @param token sent with each request; never printed
 * @param tokenFile holds a token that takes precedence whenever the file is readable
 * @param trust the CAs and the client certificate; empty for the JVM's
 * @param datacenter empty for that of the agent
 */
record ConsulAddress(
    String agent,
    String prefix,
    String label,
    Optional<String> token,
    Optional<Path> tokenFile,
    Optional<SSLContext> trust,
    Optional<String> datacenter) {
  static final String FORM =
      "expected consul://HOST[:PORT][/PREFIX][?dc=NAME][&token=TOKEN][&tls=true][&ca=FILE]"
          + "[&cert=FILE&key=FILE]";

  private static final String DEFAULT_PREFIX = "incumbent";
  private static final int PORT = 8_500;
  private static final int TLS_PORT = 8_501;
  private static final int MAX_PORT = 65_535;
  private static final int MAX_PREFIX = 200;

  /** A key segment that every Consul version accepts. */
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
    Map<String, String> settings =
        UriSettings.parse(
            uri.getRawQuery(),
            why -> refused(place, why),
            "dc",
            "token",
            "tls",
            "ca",
            "cert",
            "key");
    boolean secure = isSecure(settings, place);
    int port = uri.getPort() > 0 ? uri.getPort() : secure ? TLS_PORT : PORT;
    String at = uri.getHost() + ":" + port;
    String prefix = prefix(uri, place);
    return new ConsulAddress(
        (secure ? "https://" : "http://") + at,
        prefix,
        "consul://" + at + "/" + prefix,
        token(settings, variable(environment, ConsulProvider.TOKEN), place),
        variable(environment, ConsulProvider.TOKEN_FILE)
            .filter(_ -> !settings.containsKey("token"))
            .map(Path::of),
        trust(settings, place),
        datacenter(settings, place));
  }

  private static Optional<String> datacenter(Map<String, String> settings, String place) {
    Optional<String> name = Optional.ofNullable(settings.get("dc"));
    if (name.filter(it -> !it.matches("[\\w.-]+")).isPresent()) {
      throw refused(place, "dc is invalid (use letters, digits, '-', '_' and '.')");
    }
    return name;
  }

  private static Optional<String> findTlsFile(Map<String, String> settings) {
    return Stream.of("ca", "cert", "key").filter(settings::containsKey).findFirst();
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

  private static Optional<SSLContext> trust(Map<String, String> settings, String place) {
    try {
      return findTlsFile(settings).map(_ -> TlsFiles.context(settings));
    } catch (IllegalArgumentException e) {
      throw refused(place, String.valueOf(e.getMessage()));
    }
  }

  private static boolean isSecure(Map<String, String> settings, String place) {
    Optional<String> file = findTlsFile(settings);
    return switch (settings.getOrDefault("tls", file.isPresent() ? "true" : "false")) {
      case "true" -> true;
      case "false" -> {
        if (file.isPresent()) {
          throw refused(place, file.get() + "=… requires tls=true");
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

  /** Returns only the label, because the other fields may contain secrets. */
  @Override
  public String toString() {
    return label;
  }
}
