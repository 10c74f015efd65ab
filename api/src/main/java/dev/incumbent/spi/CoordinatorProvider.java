package dev.incumbent.spi;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lease.LeaseTimings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Connects to one kind of coordinator, identified by its URI scheme. Providers are discovered with
 * {@link java.util.ServiceLoader}.
 *
 * <p>Implementations are thread-safe.
 */
public interface CoordinatorProvider {
  /** Returns the URI scheme of this provider in lower case, such as {@code incumbent}. */
  String scheme();

  /**
   * Returns a client immediately and connects in the background. Until it is connected, calls wait
   * for up to the configured timeout and then fail.
   *
   * @throws IllegalArgumentException if the URI is not valid for this provider; the message gives
   *     the URI and the expected form
   */
  Coordinator connect(URI uri, ClientConfig config);

  /** Returns the time to live for clients that do not set one. */
  default Duration defaultTtl() {
    return LeaseTimings.defaults().ttl();
  }

  /**
   * Checks whether another library's elector holds the election's lock. Unless the coordinator
   * shares its locks with other libraries, it returns empty without making a request.
   *
   * @throws dev.incumbent.error.IncumbentException if the lock cannot be read within the timeout
   */
  default Optional<ForeignHolder> foreignHolder(URI uri, ElectionName election, Duration timeout) {
    return Optional.empty();
  }

  /**
   * Returns the statements that create the coordinator's schema, exactly as it would run them, so
   * that you can create the schema manually. The list is empty if no schema is needed. Makes no
   * connection.
   *
   * @param uri a URI with this provider's scheme; the server's location may be omitted
   * @throws IllegalArgumentException if the URI is not valid for this provider
   */
  default List<String> schema(URI uri) {
    return List.of();
  }
}
