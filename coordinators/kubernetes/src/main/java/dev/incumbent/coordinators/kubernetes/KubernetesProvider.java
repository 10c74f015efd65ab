package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import dev.incumbent.spi.ForeignHolder;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Provides elections in Kubernetes Leases, for the URIs {@code kubernetes:/} and {@code
 * kubernetes://NAMESPACE}.
 *
 * <p>Credentials come from the pod's service account or from the kubeconfig. They are never
 * printed.
 *
 * <p>Threads: thread-safe.
 */
public final class KubernetesProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "kubernetes";
  }

  /**
   * Returns the lease duration that client-go uses. A call may take a quarter of it, which allows
   * for responses that take 2 s.
   */
  @Override
  public Duration defaultTtl() {
    return Duration.ofSeconds(15);
  }

  @Override
  public Optional<ForeignHolder> foreignHolder(URI uri, ElectionName election, Duration timeout) {
    try (KubernetesLeaseStore store =
        KubernetesLeaseStore.open(KubernetesAddress.of(uri), timeout)) {
      return store.foreignHolder(election);
    }
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    KubernetesAddress address = KubernetesAddress.of(uri);
    KubernetesLeaseStore store =
        KubernetesLeaseStore.open(address, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, address.toString());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}
