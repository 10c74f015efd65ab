package dev.incumbent.coordinators.etcd;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides elections in an etcd cluster, for the URI {@code etcd://HOST:PORT,HOST:PORT/PREFIX}.
 *
 * <p>The password comes from the URI or from the environment variable {@value #PASSWORD}. It is
 * never printed.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class EtcdProvider implements CoordinatorProvider {
  /** Holds a password that is not in the URI; with {@code _FILE} appended, it names a file. */
  static final String PASSWORD = "INCUMBENT_ETCD_PASSWORD";

  @Override
  public String scheme() {
    return EtcdAddress.SCHEME;
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    EtcdAddress address = EtcdAddress.of(uri, System.getenv());
    EtcdLeaseStore store =
        new EtcdLeaseStore(
            address, StoreCoordinators.callTimeout(config), EtcdLeaseStore.CAPABILITIES);
    try {
      return StoreCoordinators.connect(store, config, address.label());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}
