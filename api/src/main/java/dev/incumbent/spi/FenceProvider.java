package dev.incumbent.spi;

import dev.incumbent.fencing.ManagedFence;
import java.util.Set;
import java.util.TreeSet;

/**
 * Opens the fences of one kind of store, identified by URI scheme. Providers are discovered with
 * {@link java.util.ServiceLoader}.
 *
 * <p>Implementations are thread-safe.
 */
public interface FenceProvider {
  /** Returns the URI schemes of this provider in lower case, such as {@code file}. */
  Set<String> schemes();

  /**
   * Returns the names of the {@link FenceSettings#options} that this provider reads. {@link Fences}
   * rejects all others. The default is none.
   */
  default Set<String> options() {
    return new TreeSet<>();
  }

  /**
   * Returns the fence at {@code uri}, without contacting the store. Pass the messages of a client
   * library through {@link CoordinatorUri#redact} before reporting them.
   *
   * @throws IllegalArgumentException if the URI or an option is not valid for this provider; the
   *     message gives the expected form
   */
  ManagedFence open(CoordinatorUri uri, FenceSettings settings);
}
