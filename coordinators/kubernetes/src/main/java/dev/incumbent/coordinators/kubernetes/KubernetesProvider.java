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
 * Connects to elections in the Leases of a Kubernetes cluster: {@code kubernetes:/} or {@code
 * kubernetes://NAMESPACE}.
 *
 * <p>Credentials are those of the pod's service account or of the kubeconfig; neither is ever
 * shown.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class KubernetesProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "kubernetes";
  }

  /** As client-go's lease: a call may take a quarter of it, which leaves room for a 2 s answer. */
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
