package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.store.StoredRecord;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;

/** fabric8's in-memory API server, for faults that a real one cannot be made to produce. */
final class MockCluster implements StoreServer, Cluster {
  private static final Logger REQUESTS = Logger.getLogger("io.fabric8.mockwebserver");

  /** Of all tests that need none of their own. */
  static final String NAMESPACE = "elections";

  private final MockObjects objects = new MockObjects();
  private final int port;
  private KubernetesMockServer server;

  private MockCluster() throws IOException {
    port = Ports.free();
    server = serve();
  }

  /** The library's first call takes long on a busy machine: it is made here, with patience. */
  static MockCluster begin() throws IOException {
    REQUESTS.setLevel(Level.WARNING);
    MockCluster cluster = new MockCluster();
    URI uri = URI.create(cluster.url(cluster.port(), "warm-up"));
    try (KubernetesLeaseStore store =
        KubernetesLeaseStore.open(KubernetesAddress.of(uri), Duration.ofSeconds(100))) {
      ElectionName election = new ElectionName("warm-up");
      StoredRecord record = new StoredRecord(1, 0, "", Bytes.utf8(""));
      assertThat(store.compareAndSet(election, 0, record)).isTrue();
      assertThat(store.compareAndSet(election, 1, record)).isTrue();
      assertThat(store.list("", "", 1)).containsExactly(election);
    }
    return cluster;
  }

  private KubernetesMockServer serve() {
    KubernetesMockServer started =
        new KubernetesMockServer(
            new Context(new ObjectMapper()), new MockWebServer(), new HashMap<>(), objects, false);
    started.start(InetAddress.getLoopbackAddress(), port);
    return started;
  }

  /** Changes a Lease behind the API's back: its resourceVersion stays as it was. */
  void rewrite(String namespace, String lease, UnaryOperator<String> change) {
    String path = path(namespace, lease);
    String before = objects.read(path);
    String after = change.apply(before);
    assertThat(after).isNotEqualTo(before);
    objects.put(path, after);
  }

  private static String path(String namespace, String lease) {
    return "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases/" + lease;
  }

  /** Returns what puts the Lease back to what it is now. */
  Step backup(ElectionName election) {
    String path = path(NAMESPACE, LeaseNames.of(election));
    String copy = objects.read(path);
    return () -> objects.put(path, copy);
  }

  MockObjects objects() {
    return objects;
  }

  /** Each request so far, as its method and path. */
  Set<String> asked() {
    return objects.asked();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return url(at, NAMESPACE);
  }

  @Override
  public String kubeconfig(int at) {
    return """
    apiVersion: v1
    kind: Config
    current-context: mock
    clusters: [{name: mock, cluster: {server: 'http://127.0.0.1:%d'}}]
    users: [{name: mock, user: {token: not-to-be-shown}}]
    contexts: [{name: mock, context: {cluster: mock, user: mock}}]
    """
        .formatted(at);
  }

  @Override
  public String newNamespace() {
    return "e" + UUID.randomUUID();
  }

  @Override
  public void stop() {
    server.shutdown();
  }

  @Override
  public void start() {
    server = serve();
  }
}
