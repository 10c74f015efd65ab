package dev.incumbent.coordinators.consul;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in Consul's key-value store, for the URI {@code
 * consul://HOST[:PORT][/PREFIX]}.
 *
 * <p>The ACL token comes from the URI ({@code ?token=…}), from the file that {@value #TOKEN_FILE}
 * names, or from {@value #TOKEN}. It is never printed.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class ConsulProvider implements CoordinatorProvider {
  /** The environment variable from which Consul's own tools also read the token. */
  static final String TOKEN = "CONSUL_HTTP_TOKEN";

  static final String TOKEN_FILE = "CONSUL_HTTP_TOKEN_FILE";

  @Override
  public String scheme() {
    return "consul";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    ConsulAddress address = ConsulAddress.of(uri, System.getenv());
    ConsulLeaseStore store = new ConsulLeaseStore(address, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, address.label());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}
