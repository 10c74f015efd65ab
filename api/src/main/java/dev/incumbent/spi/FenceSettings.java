package dev.incumbent.spi;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    environment = Collections.unmodifiableMap(new TreeMap<>(environment));
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the fence's timeout must be positive, not " + timeout);
    }
  }

  /** Returns settings with no options, the given environment, and a timeout of 5 s. */
  public static FenceSettings of(Map<String, String> environment) {
    return new FenceSettings(new TreeMap<>(), environment, Duration.ofSeconds(5));
  }

  /** Returns a copy in which the option has this value. */
  public FenceSettings with(String option, String value) {
    Map<String, String> changed = new TreeMap<>(options);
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
    return "FenceSettings[options=" + options.keySet() + ", " + timeout + "]";
  }
}
