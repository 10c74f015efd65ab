package dev.incumbent.spi;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lease.LeaseTimings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Makes coordinators of one kind reachable by URI; found by {@link java.util.ServiceLoader}.
 *
 * <p>Threads: safe for use by any thread.
 */
public interface CoordinatorProvider {
  /** The URI scheme that it serves, in lower case: {@code incumbent}. */
  String scheme();

  /**
   * Connects in the background: returns at once, and calls wait or fail by the configured timeout.
   *
   * @throws IllegalArgumentException if the URI is not of the provider's form; names it and the
   *     form
   */
  Coordinator connect(URI uri, ClientConfig config);

  /** The time to live for clients that do not choose one. */
  default Duration defaultTtl() {
    return LeaseTimings.defaults().ttl();
  }

  /**
   * Reads whether another library's elector holds the election's lock. Always empty, without any
   * request, unless the coordinator shares its locks with other libraries.
   *
   * @throws dev.incumbent.error.IncumbentException if it cannot be read within the timeout
   */
  default Optional<ForeignHolder> foreignHolder(URI uri, ElectionName election, Duration timeout) {
    return Optional.empty();
  }

  /**
   * The statements that make what the coordinator keeps its elections in, exactly as it would run
   * them itself, for those who make it by hand; none if it needs none. Contacts nothing.
   *
   * @param uri of the provider's scheme; it may leave out where that is
   * @throws IllegalArgumentException if the URI is not of the provider's form
   */
  default List<String> schema(URI uri) {
    return List.of();
  }
}
