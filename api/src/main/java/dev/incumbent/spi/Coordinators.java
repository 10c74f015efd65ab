package dev.incumbent.spi;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.spi.internal.LinkageErrors;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Connects to a coordinator by URI, using the providers on the class path. Use it for a bare {@link
 * Coordinator}; applications normally use {@code Incumbent.connect}.
 *
 * <p>If a library that an adapter needs is missing or incompatible, connecting throws {@code
 * IllegalStateException}. An error that appears only in a later call is reported in the log and the
 * health. Both name the library to upgrade. {@code mvn dependency:tree} shows which dependency
 * selected its version.
 *
 * <p>A client of a store immediately reports a denied login or call in its log and health. It also
 * reports six consecutive failures to write a record, or to read one while other calls succeed.
 * Changes to that election then fail with {@code NO_QUORUM}, while other elections continue. The
 * client retries slowly and recovers without a restart. If the store throttles a request, the
 * client pauses for as long as the store asks, up to a minute. Leaders keep renewing at their usual
 * interval, and a release waits for the next renewal.
 */
public final class Coordinators {
  private static final Pattern ADDRESS =
      Pattern.compile("(?:https?://)?(?<hosts>[^/]+:(?<port>\\d+))/?");

  private Coordinators() {}

  /**
   * Connects to the coordinator at {@code uri} in the background. See {@link CoordinatorUri#of} for
   * the accepted spellings.
   *
   * @throws IllegalArgumentException if the URI is malformed, or if no provider supports its
   *     scheme. In that case the message names the artifact to add, or lists the supported schemes
   * @throws IllegalStateException if a library of the provider is missing or incompatible
   */
  public static Coordinator connect(String uri, ClientConfig config) {
    Objects.requireNonNull(config, "config");
    return withProvider(uri, (provider, parsed) -> provider.connect(parsed, config));
  }

  /**
   * Returns the statements that create the schema for the coordinator at {@code uri}. See {@link
   * CoordinatorProvider#schema}.
   *
   * @throws IllegalArgumentException in the same cases as {@link #connect}
   */
  public static List<String> schema(String uri) {
    return withProvider(uri, CoordinatorProvider::schema);
  }

  /**
   * Returns the default time to live for the coordinator at {@code uri}: 15 s on Kubernetes, 30 s
   * on S3 and DynamoDB, and 5 s elsewhere. Pass it to {@link ClientConfig#withDefaultTtl}.
   *
   * @throws IllegalArgumentException if no provider supports the scheme
   */
  public static Duration defaultTtl(String uri) {
    return provider(CoordinatorUri.of(Objects.requireNonNull(uri, "uri"))).defaultTtl();
  }

  /**
   * Checks whether another library's elector holds the election's lock. See {@link
   * CoordinatorProvider#foreignHolder}.
   *
   * @throws IllegalArgumentException in the same cases as {@link #connect}
   */
  public static Optional<ForeignHolder> foreignHolder(
      String uri, ElectionName election, Duration timeout) {
    return withProvider(
        uri, (provider, parsed) -> provider.foreignHolder(parsed, election, timeout));
  }

  /**
   * Redacts errors here, so that providers need not keep the URI's secrets out of their messages.
   */
  private static <T> T withProvider(String typed, BiFunction<CoordinatorProvider, URI, T> call) {
    CoordinatorUri uri = CoordinatorUri.of(Objects.requireNonNull(typed, "uri"));
    CoordinatorProvider provider = provider(uri);
    try {
      return call.apply(provider, uri.toUri());
    } catch (IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      String redacted = uri.redact(message);
      throw redacted.equals(message) ? e : new IllegalArgumentException(redacted);
    } catch (LinkageError e) {
      throw LinkageErrors.toException(e);
    }
  }

  private static CoordinatorProvider provider(CoordinatorUri uri) {
    TreeMap<String, CoordinatorProvider> providers = new TreeMap<>();
    for (CoordinatorProvider provider : ServiceLoader.load(CoordinatorProvider.class)) {
      providers.put(provider.scheme(), provider);
    }
    CoordinatorProvider provider = providers.get(uri.scheme());
    if (provider == null) {
      String served =
          providers.keySet().stream().map(it -> it + ":").collect(Collectors.joining(", "));
      throw new IllegalArgumentException(
          "coordinator '%s' %s allowed: %s"
              .formatted(uri, whyUnknown(uri), served.isEmpty() ? "none" : served));
    }
    return provider;
  }

  private static String whyUnknown(CoordinatorUri uri) {
    Optional<String> artifact = missingArtifact(uri.scheme());
    if (artifact.isPresent()) {
      return "needs dev.incumbent:"
          + artifact.get()
          + " on the class path. If a fat jar contains it, merge the service files in META-INF/services. Currently";
    }
    if (uri.text().matches("(?s)[\\p{Pi}\\p{Pf}„\"'].*")) {
      return "starts with a quotation mark: remove it, or use plain quotes in the shell;";
    }
    return suggestion(uri)
        .map(it -> "has no known scheme: use " + it + ";")
        .orElse("has no known scheme;");
  }

  /** The URI that was probably meant, by the well-known port of an HTTP URL or a bare address. */
  private static Optional<String> suggestion(CoordinatorUri uri) {
    String plain = uri.text().replaceAll(",\\s*https?://", ",");
    Matcher address = ADDRESS.matcher(CoordinatorUri.of(plain).toString());
    if (!address.matches()) {
      return Optional.empty();
    }
    String hosts = address.group("hosts");
    String tls = uri.scheme().equals("https") ? "?tls=true" : "";
    return switch (address.group("port")) {
      case "2379" -> Optional.of("etcd://" + hosts + tls);
      case "8500", "8501" -> Optional.of("consul://" + hosts + tls);
      case "2181" -> Optional.of("zookeeper://" + hosts + "/incumbent");
      case "5432" -> Optional.of("jdbc:postgresql://" + hosts + "/DATABASE");
      case "6379" -> Optional.of("redis://" + hosts);
      case "3306" -> Optional.of("jdbc:mysql://" + hosts + "/DATABASE");
      case "6443" -> Optional.of("kubernetes://NAMESPACE, with the server in the kubeconfig");
      case "7480" -> Optional.of("incumbent://" + hosts);
      default -> Optional.empty();
    };
  }

  /**
   * Returns the artifact that provides one of Incumbent's schemes. Applications add only those that
   * they use.
   */
  private static Optional<String> missingArtifact(String scheme) {
    return switch (scheme) {
      case "incumbent" -> Optional.of("incumbent-cluster");
      case "consul", "dynamodb", "etcd", "jdbc", "kubernetes", "s3", "zookeeper" ->
          Optional.of("incumbent-coordinator-" + scheme);
      case "redis", "rediss" -> Optional.of("incumbent-coordinator-redis");
      case "mongodb", "mongodb+srv" -> Optional.of("incumbent-coordinator-mongodb");
      case "mem" -> Optional.of("incumbent-test");
      default -> Optional.empty();
    };
  }
}
