package dev.incumbent.test;

import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides in-memory elections for the URI {@code mem:NAME}. All clients in this process that use
 * the same name share the same elections.
 *
 * <p>Not guaranteed: persistence. All state is lost when the process exits.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class MemoryProvider implements CoordinatorProvider {
  static final String SCHEME = "mem";

  @Override
  public String scheme() {
    return SCHEME;
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    String name = uri.getSchemeSpecificPart();
    if (name.equals("/")) {
      throw new IllegalArgumentException(
          "coordinator '" + uri + "' has no name: use mem:NAME, such as mem:orders");
    }
    return MemoryElections.of(name).connect(config);
  }
}
