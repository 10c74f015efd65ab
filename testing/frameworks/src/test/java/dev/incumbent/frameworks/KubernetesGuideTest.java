package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.LeaderWatch;
import dev.incumbent.coordinators.kubernetes.ExampleNamespace;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Kubernetes guide: processes of {@code examples/spring-kubernetes}, with its manifests. */
@Tag("frameworks")
final class KubernetesGuideTest {
  private static final Path MANIFESTS = Path.of("../../examples/spring-kubernetes/kubernetes");
  private static final ElectionName ELECTION = new ElectionName("shop-prices");
  private static final String IMPORTING = "importing prices";

  private static Path plainJar;
  private static Path databaseJar;

  private final List<Replica> pods = new ArrayList<>();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private ExampleNamespace namespace;
  private Path logs;

  @BeforeAll
  @Timeout(3_600)
  static void build() throws Exception {
    // The second build replaces the first one's directory.
    plainJar =
        Files.copy(
            ExampleBuild.build("spring-kubernetes").resolve("spring-kubernetes.jar"),
            ExampleBuild.TARGET.resolve("spring-kubernetes.jar"),
            StandardCopyOption.REPLACE_EXISTING);
    databaseJar =
        ExampleBuild.build("spring-kubernetes", "-Pdatabase")
            .resolve("spring-kubernetes-database.jar");
  }

  @BeforeEach
  void applyManifests(TestInfo test) throws Exception {
    String method = test.getTestMethod().orElseThrow().getName();
    logs = ExampleBuild.TARGET.resolve(Path.of("logs", "spring-kubernetes", method));
    namespace = new ExampleNamespace();
    resources.push(namespace);
    namespace.apply(MANIFESTS.resolve("shop.yaml"));
    namespace.apply(MANIFESTS.resolve("exporter.yaml"));
  }

  @AfterEach
  void stop() throws Exception {
    pods.forEach(it -> it.process().destroyForcibly().onExit().join());
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void theGuideShowsTheManifest() throws Exception {
    assertThat(Files.readString(Path.of("../../docs/guides/kubernetes.md")))
        .contains(Files.readString(MANIFESTS.resolve("shop.yaml")));
  }

  @Test
  void theWorkAndTheServiceMoveToTheNewVersionWithoutADatabase() throws Exception {
    namespace.apply(MANIFESTS.resolve("leader-service.yaml"));
    Incumbent exporter = connect("incumbent-exporter");
    Replica old = start("old", plainJar, Map.of("INCUMBENT_COORDINATOR", "kubernetes:/?pod=old"));
    await(old, IMPORTING);
    LeaderWatch watch = exporter.watchLeader(ELECTION.value());
    join("old standby", 1);
    Replica next =
        start(
            "next",
            plainJar,
            Map.of("INCUMBENT_COORDINATOR", "kubernetes:/?pod=next", "INCUMBENT_PRIORITY", "2"));
    Await.until("both wait", () -> view(exporter).queue().size() == 2);

    awaitRoutingTo(old);
    assertThat(status(next, "POST", "/import")).isEqualTo(503);
    assertThat(next.log()).doesNotContain(IMPORTING);

    old.signal("TERM");

    await(next, IMPORTING);
    awaitRoutingTo(next);
    assertThat(view(exporter).history()).singleElement().matches(it -> it.reason().clean());
    String leader = "/" + next.process().pid();
    Await.until(
        () -> watch.findLeader().filter(it -> it.name().value().endsWith(leader)).isPresent());
    var listed = Await.answer(exporter.coordinator().elections().list("", "", 9, Freshness.STALE));
    assertThat(listed.value().elections()).hasSize(1);
  }

  /** The oldest pod is replaced first, which is the worst order. */
  @ParameterizedTest
  @CsvSource({"1, 4", "2, 1"})
  void aHigherPriorityTakesOneHandOverToReplaceFourPods(int priority, int handOvers)
      throws Exception {
    List<Incumbent> old = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      old.add(join("old-" + i, 1));
    }

    Incumbent newest = null;
    for (int i = 0; i < 4; i++) {
      Incumbent added = join("new-" + i, priority);
      old.get(i).close();
      Await.until(() -> view(added).holder().filter(it -> it.promoted()).isPresent());
      newest = added;
    }

    assertThat(view(newest).history()).hasSize(handOvers);
  }

  @Test
  void theFenceRejectsAPausedLeaderAndARebuiltNamespaceUntilItIsMoved() throws Exception {
    PostgresServer server = PostgresServer.begin();
    resources.push(server::destroy);
    Database database = new Database(server.url());
    Replica first = startWithDatabase("first", server);
    database.awaitNewRow("price_import");
    Replica second = startWithDatabase("second", server);

    String stale;
    try (Hold hold = database.hold("price_import")) {
      Session writer = hold.awaitWriter();
      first.signal("STOP");
      hold.release();
      stale = writer.awaitTransaction();
    }
    await(second, IMPORTING);
    first.signal("CONT");
    assertThat(database.awaitOutcome(stale)).isEqualTo("aborted");
    database.awaitNewRow("price_import");

    for (Replica pod : List.of(first, second)) {
      pod.signal("TERM");
      pod.awaitExit();
    }
    namespace.deleteLeases();
    Replica rebuilt = startWithDatabase("rebuilt", server);
    await(rebuilt, "belongs to the token space");
    assertThat(rebuilt.log()).doesNotContain(IMPORTING);

    moveFence(server);
    database.awaitNewRow("price_import");
    assertThat(database.query("SELECT token FROM price_import ORDER BY id"))
        .map(Long::parseLong)
        .isSorted();
  }

  @Test
  void aFencedLeaderKeepsWritingBeyondItsLeaseWithoutTheApiServer() throws Exception {
    PostgresServer server = PostgresServer.begin();
    resources.push(server::destroy);
    Database database = new Database(server.url());
    startWithDatabase("leader", server);
    database.awaitNewRow("price_import");

    namespace.stopApiServer();

    // Rows are at least a second apart, and the TTL is 15 s.
    for (int i = 0; i < 20; i++) {
      database.awaitNewRow("price_import");
    }
  }

  /** Does what {@code incumbent fence move} does. */
  private void moveFence(PostgresServer server) throws Exception {
    var node = connect("shop").coordinator().nodes().getFirst().view().orElseThrow();
    FenceSettings settings = FenceSettings.of(Map.of()).with(FenceSettings.SCOPE, ELECTION.value());
    try (ManagedFence fence = Fences.open(server.url(), settings)) {
      fence.move(
          new TokenSpace(node.cluster(), ELECTION), OptionalLong.empty(), Duration.ofMinutes(1));
    }
  }

  private Replica startWithDatabase(String name, PostgresServer server) throws Exception {
    String url = server.url() + "&ApplicationName=" + name;
    return start(
        name, databaseJar, Map.of("SPRING_PROFILES_ACTIVE", "database", "DATABASE_URL", url));
  }

  /** Starts a pod of the Deployment, and waits for its readiness probe. */
  private Replica start(String name, Path jar, Map<String, String> changes) throws Exception {
    PodSpec spec = namespace.createPod("shop", name).getSpec();
    var container = spec.getContainers().getFirst();
    Map<String, String> environment = new HashMap<>();
    container
        .getEnv()
        .forEach(it -> environment.put(it.getName(), it.getValue() == null ? name : it.getValue()));
    environment.put("KUBECONFIG", namespace.kubeconfig(spec.getServiceAccountName()).toString());
    environment.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    environment.put("SERVER_ADDRESS", "127.0.0.1");
    environment.putAll(changes);
    Replica pod = Replica.start(name, jar, environment, logs);
    pods.add(pod);
    await(pod, "Started Shop");
    String probe = container.getReadinessProbe().getHttpGet().getPath();
    Await.until("it is ready; see " + pod.logFile(), () -> status(pod, "GET", probe) == 200);
    return pod;
  }

  /** Adds a candidate in this JVM, which starts faster than a pod. */
  private Incumbent join(String name, int priority) throws Exception {
    Incumbent replica = connect("shop");
    LeadOptions options = LeadOptions.defaults().candidate(name).priority(priority);
    var candidacy = replica.lead(ELECTION.value(), options, it -> it.stopSignal().await());
    Await.until(
        name + " has joined",
        () ->
            candidacy.findLeadership().isPresent()
                || find(replica).stream()
                    .flatMap(it -> it.queue().stream())
                    .anyMatch(it -> it.candidate().value().equals(name)));
    return replica;
  }

  private Incumbent connect(String account) throws Exception {
    Incumbent client =
        Incumbent.connect("kubernetes:/?kubeconfig=" + namespace.kubeconfig(account));
    resources.push(client);
    return client;
  }

  private void awaitRoutingTo(Replica leader) throws Exception {
    Await.until(() -> namespace.podsOf("shop-leader").equals(List.of(leader.name())));
    assertThat(status(leader, "POST", "/import")).isEqualTo(200);
  }

  private static void await(Replica pod, String text) {
    Await.until(
        "'" + text + "' in " + pod.logFile(),
        () -> {
          assertThat(pod.process().isAlive()).as("the pod runs; see %s", pod.logFile()).isTrue();
          return pod.log().contains(text);
        });
  }

  private static ElectionView view(Incumbent client) throws Exception {
    return find(client).orElseThrow();
  }

  private static Optional<ElectionView> find(Incumbent client) throws Exception {
    var read = client.coordinator().elections().find(ELECTION, Freshness.LINEARIZABLE);
    return Await.answer(read).value().map(it -> it.view());
  }

  private static int status(Replica pod, String method, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + pod.port() + path);
    HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
    try {
      request.setRequestMethod(method);
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }
}
