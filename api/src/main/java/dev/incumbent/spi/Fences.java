package dev.incumbent.spi;

import dev.incumbent.fencing.ManagedFence;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;

/** Opens a fence by URI, using the {@link FenceProvider}s on the class path. */
public final class Fences {
  private Fences() {}

  /**
   * Returns the fence at {@code uri}, without contacting its store. The caller closes it.
   *
   * @throws IllegalArgumentException if no provider supports the scheme, or the URI or an option is
   *     not valid for the provider. The message contains no secret from the URI
   */
  public static ManagedFence open(String uri, FenceSettings settings) {
    CoordinatorUri parsed = CoordinatorUri.of(Objects.requireNonNull(uri, "uri"));
    FenceProvider provider = provider(parsed);
    for (String option : settings.options().keySet()) {
      if (!provider.options().contains(option)) {
        throw new IllegalArgumentException(
            "a %s: fence has no option '%s': remove it".formatted(parsed.scheme(), option));
      }
    }
    try {
      return provider.open(parsed, settings);
    } catch (IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      String redacted = parsed.redact(message);
      throw redacted.equals(message) ? e : new IllegalArgumentException(redacted);
    }
  }

  private static FenceProvider provider(CoordinatorUri uri) {
    TreeMap<String, FenceProvider> providers = new TreeMap<>();
    for (FenceProvider provider : ServiceLoader.load(FenceProvider.class)) {
      provider.schemes().forEach(scheme -> providers.put(scheme + ":", provider));
    }
    FenceProvider provider = providers.get(uri.scheme() + ":");
    if (provider == null) {
      throw new IllegalArgumentException(
          "fence '%s' has no known scheme. If a fat jar contains its artifact, merge the service files in META-INF/services. The fences on the class path support: %s"
              .formatted(
                  uri, providers.isEmpty() ? "none" : String.join(", ", providers.keySet())));
    }
    return provider;
  }
}
