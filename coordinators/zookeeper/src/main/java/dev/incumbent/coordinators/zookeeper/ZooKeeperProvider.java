package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.spi.Secrets;
import java.net.URI;
import java.util.Optional;

/**
 * Connects to elections in a ZooKeeper ensemble: {@code zookeeper://HOST:PORT,HOST:PORT/PATH}.
 *
 * <p>A user's password is in the URI, or in the environment variable {@value #PASSWORD}; it is
 * never shown. The nodes are made when they are missing.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class ZooKeeperProvider implements CoordinatorProvider {
  /** Holds a password that is not in the URI; with {@code _FILE} appended, it names a file. */
  static final String PASSWORD = "INCUMBENT_ZOOKEEPER_PASSWORD";

  @Override
  public String scheme() {
    return "zookeeper";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    Optional<String> password = Secrets.fromEnvironment(PASSWORD, System.getenv());
    ZooKeeperAddress address = ZooKeeperAddress.of(uri, password);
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
