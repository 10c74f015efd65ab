package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manifests beside the page match what the code asks of the API server. */
@Tag("kubernetes")
@Timeout(300)
final class ManifestsTest {
  private static final Path FOLDER = Path.of("..", "..", "docs", "coordinators", "kubernetes");

  @Test
  void theRolesAllowWhatIsAskedForAndNothingElse() throws Exception {
    MockCluster cluster = MockCluster.begin();
    try (KubernetesClient client = cluster.client()) {
      TreeSet<String> allowed = new TreeSet<>();
      for (GenericKubernetesResource role : of("Role")) {
        List<String> resources = role.get("rules", 0, "resources");
        List<String> verbs = role.get("rules", 0, "verbs");
        verbs.forEach(verb -> allowed.add(verb + " " + resources.getFirst()));
      }
      String namespace = cluster.newNamespace();
      client
          .pods()
          .inNamespace(namespace)
          .resource(
              new PodBuilder()
                  .withNewMetadata()
                  .withName("web-0")
                  .addToLabels("app", "nightly")
                  .endMetadata()
                  .build())
          .create();
      lead(cluster, namespace);
      Leading.awaitThat("all is asked for", () -> asked(cluster, namespace).containsAll(allowed));
      assertThat(asked(cluster, namespace)).isEqualTo(allowed);
    } finally {
      cluster.stop();
    }
  }

  private static void lead(MockCluster cluster, String namespace) throws Exception {
    String url = cluster.url(cluster.port(), namespace) + "&pod=web-0";
    try (Coordinator coordinator = Leading.connect(url)) {
      Leadership _ = Leading.next(Leading.leaderships(coordinator, "a"));
      Leading.awaitThat(
          "its pod is labelled", () -> asked(cluster, namespace).contains("patch pods"));
    }
  }

  /** As the API server names it for its roles. */
  private static Set<String> asked(MockCluster cluster, String namespace) {
    TreeSet<String> asked = new TreeSet<>();
    for (String one : cluster.asked()) {
      String[] request = one.split(" /apis?/(coordination.k8s.io/)?v1/namespaces/", 2);
      String path = request.length < 2 ? "" : request[1];
      if (path.startsWith(namespace + "/") && !path.contains("/pods POST")) {
        String[] parts = path.substring(namespace.length() + 1).split("[/?]", 2);
        boolean isNamed = path.matches("[^/]+/[^/?]+/.+");
        asked.add(verb(request[0], isNamed, path) + " " + parts[0]);
      }
    }
    asked.remove("create pods"); // the test's own
    return asked;
  }

  private static String verb(String method, boolean isNamed, String path) {
    return switch (method) {
      case "GET" -> path.contains("watch=true") ? "watch" : isNamed ? "get" : "list";
      case "POST" -> "create";
      case "PATCH" -> "patch";
      default -> method;
    };
  }

  @Test
  void theServiceSelectsTheLabelThatTheLeadersPodHas() throws Exception {
    GenericKubernetesResource deployment = of("Deployment").getFirst();
    Map<String, String> labels = deployment.get("spec", "template", "metadata", "labels");
    List<String> command = deployment.get("spec", "template", "spec", "containers", 0, "command");
    Map<String, String> selected = of("Service").getFirst().get("spec", "selector");
    String label = LeaderPod.PREFIX + LeaseNames.labelOf(new ElectionName(command.get(2)));
    assertThat(selected)
        .containsAllEntriesOf(labels)
        .containsEntry(label, "true")
        .hasSize(labels.size() + 1);
    assertThat(URI.create(command.get(4))).hasScheme(new KubernetesProvider().scheme());
  }

  private static List<GenericKubernetesResource> of(String kind) throws IOException {
    return all().stream().filter(it -> it.getKind().equals(kind)).toList();
  }

  static List<GenericKubernetesResource> all() throws IOException {
    List<GenericKubernetesResource> found = new ArrayList<>();
    for (String file : List.of("rbac.yaml", "deployment.yaml", "leader-service.yaml")) {
      for (String one : Files.readString(FOLDER.resolve(file)).split("\n---\n", -1)) {
        found.add(Serialization.unmarshal(one, GenericKubernetesResource.class));
      }
    }
    assertThat(found).hasSize(7);
    return found;
  }
}
