package dev.incumbent.spi;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Where an application starts: finds the coordinator that a URI names among those on the class
 * path.
 */
public final class Coordinators {
  private Coordinators() {}

  /**
   * Connects to the coordinator of {@code uri}, in the background.
   *
   * @throws IllegalArgumentException if no provider serves its scheme, naming it and the artifact
   *     to add or the schemes that are served, or if the URI is malformed
   */
  public static Coordinator connect(String uri, ClientConfig config) {
    Objects.requireNonNull(config, "config");
    CoordinatorProvider provider = provider(uri);
    return provider.connect(parse(uri), config);
  }

  /**
   * The statements that make what the coordinator of {@code uri} keeps its elections in; see {@link
   * CoordinatorProvider#schema}.
   *
   * @throws IllegalArgumentException as {@link #connect} throws it
   */
  public static List<String> schema(String uri) {
    CoordinatorProvider provider = provider(uri);
    return provider.schema(parse(uri));
  }

  /**
   * The time to live that suits the coordinator of {@code uri}: 15 s on Kubernetes, 5 s elsewhere.
   * Pass it to {@link ClientConfig#withTtl}.
   *
   * @throws IllegalArgumentException if no provider serves its scheme
   */
  public static Duration defaultTtl(String uri) {
    return provider(uri).defaultTtl();
  }

  /**
   * Reads whether another library's elector holds the election's lock; see {@link
   * CoordinatorProvider#foreignHolder}.
   *
   * @throws IllegalArgumentException as {@link #connect} throws it
   */
  public static Optional<ForeignHolder> foreignHolder(
      String uri, ElectionName election, Duration timeout) {
    CoordinatorProvider provider = provider(uri);
    return provider.foreignHolder(parse(uri), election, timeout);
  }

  private static CoordinatorProvider provider(String uri) {
    Objects.requireNonNull(uri, "uri");
    TreeMap<String, CoordinatorProvider> providers = new TreeMap<>();
    for (CoordinatorProvider provider : ServiceLoader.load(CoordinatorProvider.class)) {
      providers.put(provider.scheme(), provider);
    }
    String scheme = uri.substring(0, Math.max(0, uri.indexOf(':')));
    CoordinatorProvider provider = providers.get(scheme);
    if (provider == null) {
      String served =
          providers.keySet().stream().map(it -> it + ":").collect(Collectors.joining(", "));
      throw new IllegalArgumentException(
          "coordinator '"
              + shown(uri)
              + "' "
              + missingArtifact(scheme)
                  .map(it -> "needs dev.incumbent:" + it + " on the class path; without it")
                  .orElse("has no known scheme:")
              + " allowed "
              + (served.isEmpty() ? "none" : served));
    }
    return provider;
  }

  /** What serves a scheme of ours; an application adds only what it uses. */
  private static Optional<String> missingArtifact(String scheme) {
    return switch (scheme) {
      case "incumbent" -> Optional.of("incumbent-cluster");
      case "consul", "etcd", "jdbc", "kubernetes", "zookeeper" ->
          Optional.of("incumbent-coordinator-" + scheme);
      case "mem" -> Optional.of("incumbent-test");
      default -> Optional.empty();
    };
  }

  /** It may hold a password: without settings, and without {@code user:password@}. */
  private static String shown(String uri) {
    return uri.replaceFirst("^([a-z]+://)?.*@", "$1").split("[?;]", 2)[0];
  }

  private static URI parse(String uri) {
    // To java.net.URI a scheme alone is none; kubernetes: needs no more.
    boolean isSchemeAlone = uri.indexOf(':') == uri.length() - 1;
    try {
      return new URI(isSchemeAlone ? uri + "/" : uri);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "coordinator is no URI: "
              + e.getReason()
              + " at index "
              + e.getIndex()
              + " (a space is written %20, and a percent sign %25)",
          e);
    }
  }
}
