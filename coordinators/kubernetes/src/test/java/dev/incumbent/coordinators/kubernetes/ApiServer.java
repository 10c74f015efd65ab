package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.ServerProgram;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A real API server over an etcd of its own: all of Kubernetes that elections need. It listens on
 * loopback, and has its files under {@code target/}. To stop it is to kill it; etcd goes on.
 */
final class ApiServer implements StoreServer {
  private static final Path FOLDER = Path.of("target", "kubernetes").toAbsolutePath();
  private static final String TOKEN = "not-to-be-shown";
  private static final int LOOKS = 600;
  private static Optional<ApiServer> shared = Optional.empty();

  private final String program;
  private final Path directory = FOLDER.resolve(UUID.randomUUID().toString());
  private final int port = Ports.free();
  private final int etcdPort = Ports.free();
  private final String etcdPeer = "http://127.0.0.1:" + Ports.free();
  private Path data = directory.resolve("data");
  private Optional<Process> etcd = Optional.empty();
  private Optional<Process> server = Optional.empty();
  private String namespace = "default";

  private ApiServer(String program) throws Exception {
    this.program = program;
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("tokens.csv"), TOKEN + ",admin,admin,system:masters\n");
    Files.writeString(directory.resolve("accounts.key"), newKey());
    // Nobody else ends them: they are for all tests of this JVM.
    Runtime.getRuntime().addShutdownHook(new Thread(this::end));
  }

  /** The one of this JVM, with which it ends. */
  static synchronized ApiServer begin() throws Exception {
    if (shared.isEmpty()) {
      shared = Optional.of(another());
    }
    return shared.orElseThrow();
  }

  /** One that its test may stop while others go on; it ends with the JVM, too. */
  static ApiServer another() throws Exception {
    ApiServer starting = new ApiServer(ServerProgram.KUBE_APISERVER.path().toString());
    starting.startEtcd();
    starting.start();
    starting.namespace = starting.cluster().newNamespace();
    return starting;
  }

  RealCluster cluster() {
    return new RealCluster(kubeconfig(), URI.create("https://127.0.0.1:" + port));
  }

  void delete(ElectionName election) {
    try (KubernetesClient client = cluster().client()) {
      client.leases().inNamespace(namespace).withName(LeaseNames.of(election)).delete();
    }
  }

  private static String newKey() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(2_048);
    byte[] key = keys.generateKeyPair().getPrivate().getEncoded();
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
    return "-----BEGIN PRIVATE KEY-----\n" + lines + "\n-----END PRIVATE KEY-----\n";
  }

  /** The server makes its certificate itself, when it starts first. */
  private String kubeconfig() {
    return """
    apiVersion: v1
    kind: Config
    current-context: test
    clusters: [{name: test, cluster: {server: 'https://127.0.0.1:%d', certificate-authority: '%s'}}]
    users: [{name: test, user: {token: %s}}]
    contexts: [{name: test, context: {cluster: test, user: test}}]
    """
        .formatted(port, directory.resolve("apiserver.crt"), TOKEN);
  }

  int etcdPort() {
    return etcdPort;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return cluster().url(at, namespace);
  }

  @Override
  public void stop() {
    server.ifPresent(it -> it.destroyForcibly().onExit().join());
  }

  private void end() {
    stop();
    etcd.ifPresent(it -> it.destroyForcibly().onExit().join());
  }

  private void startEtcd() throws IOException {
    List<String> command = new ArrayList<>(List.of("etcd", "--logger=zap", "--log-level=error"));
    command.addAll(member());
    command.add("--listen-peer-urls=" + etcdPeer);
    command.add("--listen-client-urls=http://127.0.0.1:" + etcdPort);
    command.add("--advertise-client-urls=http://127.0.0.1:" + etcdPort);
    etcd = Optional.of(launch(command));
  }

  private List<String> member() {
    return List.of(
        "--data-dir=" + data,
        "--initial-cluster=default=" + etcdPeer,
        "--initial-advertise-peer-urls=" + etcdPeer);
  }

  @Override
  public void start() throws Exception {
    Process started =
        launch(
            List.of(
                program,
                "--etcd-servers=http://127.0.0.1:" + etcdPort,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--external-hostname=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=" + directory,
                "--token-auth-file=" + directory.resolve("tokens.csv"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://127.0.0.1:" + port,
                "--service-account-key-file=" + directory.resolve("accounts.key"),
                "--service-account-signing-key-file=" + directory.resolve("accounts.key"),
                "--service-cluster-ip-range=10.0.0.0/24",
                "--endpoint-reconciler-type=none",
                // Else it refuses watches over an etcd as old as 3.4.23, which Debian has.
                "--feature-gates=WatchList=false",
                // Nobody here makes the service account that each pod gets.
                "--disable-admission-plugins=ServiceAccount"));
    server = Optional.of(started);
    // Written last of what it makes for itself.
    await(started, () -> Files.exists(directory.resolve("apiserver.key")));
    Config config = Config.fromKubeconfig(kubeconfig());
    config.setRequestRetryBackoffLimit(0);
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      await(started, () -> isReady(client));
    }
  }

  private void await(Process started, BooleanSupplier condition) throws InterruptedException {
    for (int i = 0; i < LOOKS && started.isAlive(); i++) {
      if (condition.getAsBoolean()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    throw new IllegalStateException("the API server did not start: see " + directory + "/log");
  }

  private static boolean isReady(KubernetesClient client) {
    try {
      return "ok".equals(client.raw("/readyz"));
    } catch (KubernetesClientException _) {
      return false;
    }
  }

  /** Keeps all that etcd has; returns what puts that back, in the place of what it has by then. */
  Step backup() throws Exception {
    Path snapshot = directory.resolve("snapshot-" + UUID.randomUUID());
    etcdctl(List.of("--endpoints=127.0.0.1:" + etcdPort, "snapshot", "save", snapshot.toString()));
    return () -> {
      end();
      data = directory.resolve("data-" + UUID.randomUUID());
      List<String> restore = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
      restore.addAll(member());
      etcdctl(restore);
      startEtcd();
      start();
    };
  }

  private void etcdctl(List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.addAll(arguments);
    if (launch(command).waitFor() != 0) {
      throw new IllegalStateException("etcdctl failed: see " + directory + "/log");
    }
  }

  private Process launch(List<String> command) throws IOException {
    Redirect log = Redirect.appendTo(directory.resolve("log").toFile());
    ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(log).redirectError(log);
    builder.environment().keySet().removeIf(it -> it.startsWith("ETCD"));
    builder.environment().put("ETCDCTL_API", "3");
    return builder.start();
  }
}
