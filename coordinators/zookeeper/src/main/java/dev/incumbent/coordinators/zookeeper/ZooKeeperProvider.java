package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in a ZooKeeper ensemble, for the URI {@code
 * zookeeper://HOST:PORT,HOST:PORT/PATH}.
 *
 * <p>The password comes from the URI or from the environment variable {@value #PASSWORD}. It is
 * never printed. Missing nodes are created.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class ZooKeeperProvider implements CoordinatorProvider {
  /** Holds a password that is not in the URI; with {@code _FILE} appended, it names a file. */
  static final String PASSWORD = "INCUMBENT_ZOOKEEPER_PASSWORD";

  @Override
  public String scheme() {
    return "zookeeper";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    ZooKeeperAddress address = ZooKeeperAddress.of(uri, System.getenv());
    ZooKeeperLeaseStore store =
        new ZooKeeperLeaseStore(address, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, address.label());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}
