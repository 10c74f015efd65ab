package dev.incumbent.spi;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What a {@link FenceProvider} needs besides the URI. Immutable and thread-safe.
 *
 * @param options settings by name, such as {@link #SCOPE}; each provider reads only some
 * @param environment the variables from which a provider reads passwords, with {@link Secrets}
 * @param timeout the limit for a request to the store that has no deadline of its own
 */
public record FenceSettings(
    Map<String, String> options, Map<String, String> environment, Duration timeout) {
  /** The option that selects one of the fences in a store. */
  public static final String SCOPE = "scope";

  /** The option that names the store's user. */
  public static final String USER = "user";

  /** The option that names the schema of a SQL database. */
  public static final String SCHEMA = "schema";

  public FenceSettings {
    options = Map.copyOf(options);
    environment = Map.copyOf(environment);
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the fence's timeout must be positive, not " + timeout);
    }
  }

  /** Returns settings with no options, this process's environment, and a timeout of 5 s. */
  public static FenceSettings defaults() {
    return new FenceSettings(Map.of(), System.getenv(), Duration.ofSeconds(5));
  }

  /** Returns a copy in which the option has this value. */
  public FenceSettings with(String option, String value) {
    Map<String, String> changed = new HashMap<>(options);
    changed.put(option, value);
    return new FenceSettings(changed, environment, timeout);
  }

  /** Returns the value of an option, if it is set. */
  public Optional<String> find(String option) {
    return Optional.ofNullable(options.get(option));
  }

  /** Omits all values that could be secrets. */
  @Override
  public String toString() {
    return "FenceSettings[options=" + new TreeSet<>(options.keySet()) + ", " + timeout + "]";
  }
}
