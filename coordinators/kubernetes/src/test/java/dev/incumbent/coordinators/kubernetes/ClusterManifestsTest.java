package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A real API server accepts the built-in cluster's manifests and the manual's examples.
 *
 * <p>The server validates strictly. No kubelet and no cluster DNS take part.
 */
@Tag("packages")
final class ClusterManifestsTest {
  private static final Path FILE = Path.of("../../apps/cli/src/dist/kubernetes/incumbent.yaml");

  private final String namespace = "restricted-" + UUID.randomUUID();
  private KubernetesClient client;

  @BeforeEach
  void createRestrictedNamespace() throws Exception {
    client = RealCluster.begin().client();
    client
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(namespace)
                .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                .addToLabels("pod-security.kubernetes.io/warn", "restricted")
                .endMetadata()
                .build())
        .create();
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void acceptsTheManifestsAndTheirPodWithoutWarnings() throws Exception {
    List<String> manifests = manifests();
    assertThat(manifests).hasSize(4);
    for (String manifest : manifests) {
      HttpResponse<String> response = create(manifest);
      assertThat(response.code()).as(response.body()).isEqualTo(201);
      assertThat(response.headers("Warning")).isEmpty();
    }

    StatefulSetSpec set =
        client.apps().statefulSets().inNamespace(namespace).withName("incumbent").get().getSpec();
    Pod pod = client.pods().inNamespace(namespace).resource(firstPod(set.getTemplate())).create();

    var service = client.services().inNamespace(namespace).withName(set.getServiceName()).get();
    assertThat(pod.getMetadata().getLabels()).containsAllEntriesOf(service.getSpec().getSelector());
    assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
    assertThat(set.getPodManagementPolicy()).isEqualTo("Parallel");
    var secret = pod.getSpec().getVolumes().stream().filter(it -> it.getSecret() != null).toList();
    assertThat(secret).singleElement().matches(it -> it.getSecret().getDefaultMode() == 0440);
  }

  @Test
  void acceptsTheManualsExamplesWithoutWarnings() throws Exception {
    String guide = Files.readString(Path.of("../../docs/guides/other-languages.md"));
    String spec = guide.split("## On Kubernetes", -1)[1].split("```(yaml)?\n", -1)[1];
    String sidecar =
        "apiVersion: v1\nkind: Pod\nmetadata: {name: sidecar}\nspec:\n" + spec.indent(2);
    Path deployment = Path.of("../../docs/coordinators/kubernetes/deployment.yaml");

    for (String manifest : List.of(sidecar, Files.readString(deployment))) {
      HttpResponse<String> response = create(manifest);
      assertThat(response.code()).as(response.body()).isEqualTo(201);
      assertThat(response.headers("Warning")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"shop.yaml, shop", "exporter.yaml, incumbent-exporter"})
  void acceptsTheSpringExampleAndItsPodWithoutWarnings(String file, String name) throws Exception {
    Path manifests = Path.of("../../examples/spring-kubernetes/kubernetes", file);
    for (String manifest : Files.readString(manifests).split("\n---\n", -1)) {
      HttpResponse<String> response = create(manifest);
      assertThat(response.code()).as(response.body()).isEqualTo(201);
      assertThat(response.headers("Warning")).isEmpty();
    }

    var deployment = client.apps().deployments().inNamespace(namespace).withName(name).get();
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .endMetadata()
            .withSpec(deployment.getSpec().getTemplate().getSpec())
            .build();
    Pod created = client.pods().inNamespace(namespace).resource(pod).create();

    // Without a user id, the kubelet would refuse to start an image whose user is root or a name.
    assertThat(created.getSpec().getSecurityContext().getRunAsUser()).isEqualTo(10001);
  }

  @Test
  void rejectsAnUnknownFieldAndAPrivilegedPod() throws Exception {
    String set = manifests().get(3);
    HttpResponse<String> response = create(set.replace("minReadySeconds", "minReadySecs"));
    assertThat(response.code()).isEqualTo(400);
    assertThat(response.body()).contains("unknown field");

    response = create(set.replace("Escalation: false", "Escalation: true"));
    assertThat(response.headers("Warning")).anyMatch(it -> it.contains("PodSecurity"));
    var created = client.apps().statefulSets().inNamespace(namespace).withName("incumbent").get();
    Pod pod = firstPod(created.getSpec().getTemplate());
    assertThatThrownBy(() -> client.pods().inNamespace(namespace).resource(pod).create())
        .hasMessageContaining("violates PodSecurity");
  }

  /** No controller runs here, so the test creates the pod. Only pods are subject to enforcement. */
  private static Pod firstPod(PodTemplateSpec template) {
    return new PodBuilder()
        .withNewMetadataLike(template.getMetadata())
        .withName("incumbent-0")
        .endMetadata()
        .withNewSpecLike(template.getSpec())
        .addNewVolume()
        .withName("data")
        .withNewPersistentVolumeClaim("data-incumbent-0", false)
        .endVolume()
        .endSpec()
        .build();
  }

  /** Sends the text itself, so that no client drops or converts a field. */
  private HttpResponse<String> create(String manifest) throws Exception {
    Map<?, ?> object = Serialization.unmarshal(manifest, Map.class);
    String version = (String) object.get("apiVersion");
    String uri =
        "%s%s/%s/namespaces/%s/%ss?fieldValidation=Strict"
            .formatted(
                client.getMasterUrl(),
                version.contains("/") ? "apis" : "api",
                version,
                namespace,
                object.get("kind").toString().toLowerCase(Locale.ROOT));
    HttpRequest.Builder request = client.getHttpClient().newHttpRequestBuilder().uri(uri);
    return client
        .getHttpClient()
        .sendAsync(request.post("application/yaml", manifest).build(), String.class)
        .get();
  }

  private static List<String> manifests() throws Exception {
    return List.of(Files.readString(FILE).split("\n---\n", -1));
  }
}
