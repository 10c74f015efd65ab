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
 * <p>Outside a pod, a campaign throws {@link IllegalArgumentException} unless the URI names a
 * namespace, a context or a kubeconfig. Reads and an operator's actions use the current context.
 *
 * <p>Credentials come from the pod's service account or from the kubeconfig. Incumbent never prints
 * them, nor the output of a credential program.
 *
 * <p>A kubeconfig's {@code tokenFile} is not supported; use {@code token} or {@code exec}. Its
 * {@code tls-server-name} applies only if {@code server} is an IP address. Requests go through the
 * HTTP proxy in its {@code proxy-url}. Otherwise they use {@code HTTPS_PROXY}, unless {@code
 * NO_PROXY} matches the API server by suffix, subnet or wildcard. With {@code ?kubeconfig=}, that
 * variable does not apply to a server on loopback. Without either, the JVM's {@code
 * https.proxyHost} and {@code http.nonProxyHosts} apply.
 *
 * <p>The default TTL is 15 s, as in client-go, which tolerates an API server that takes 2 s per
 * request. A restart of the server loses no acknowledged write. One that has just started can
 * answer 403 until it has loaded the Roles; that warning needs no action.
 *
 * <p>A Lease has its election's name if that is a valid object name. Otherwise it is {@code
 * 0-incumbent-}, the readable part and a hash. The label {@code incumbent.dev/election} marks these
 * Leases. A record can have up to 176 KiB, which leaves about 19 KiB for other tools' annotations.
 * With the API server's default compaction, an election occupies under 1 MB.
 *
 * <p>The Lease {@code 0-incumbent-coordinator} holds the cluster id. If a chart creates it empty,
 * the first candidate adds the id. If it is deleted, a running client recreates it within 15 s. If
 * a new client without {@code list} comes first, it creates another id, and the old elections are
 * rejected with an error that names the id to restore.
 *
 * <p>With {@code ?pod=NAME}, the leader labels its pod and removes that label from other pods,
 * usually within a second of the grant, and again every 5 s. The label has the Lease's name,
 * shortened with a hash above 63 characters. Locks, jobs and shards have none. Requests can reach a
 * former leader, or a leader that is not ready, so check the leadership in the pod and the token in
 * the store.
 *
 * <p>If another elector shares a Lease, each side waits until the other releases it, or leaves it
 * unchanged for {@code leaseDurationSeconds}. A paused election has the holder {@code
 * incumbent.dev/paused} and a duration of ten years. You cannot pause while another elector leads.
 * {@code incumbent show} then names its holder, and exits as for an unknown election. In Java, call
 * {@code Coordinators.foreignHolder}.
 *
 * <p>Threads: thread-safe.
 *
 * <p>The adapter sends its own requests with the JDK's HTTP client. You can exclude {@code
 * kubernetes-httpclient-vertx} unless your own code needs it. Beside Vert.x 5, where that client
 * fails, your code gets a bundled copy of fabric8's JDK client. fabric8 8 needs {@code
 * jackson-annotations} 2.22; check your BOM's version.
 *
 * <p>Nothing is guaranteed for a Lease that is edited by hand, except as an error advises, or taken
 * by an elector that does not wait. A process that starts after another elector's Lease was deleted
 * does not wait for that elector. A lease that started within a second before an etcd restore is
 * not protected, unless a read failed in between.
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
