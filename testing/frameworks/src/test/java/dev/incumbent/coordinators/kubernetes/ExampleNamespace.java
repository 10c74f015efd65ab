package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfoBuilder;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable.Validation;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A namespace on a real API server, for an example's manifests. There is no kubelet or controller,
 * so a test runs each pod's process itself. It is in this package to use the adapter's test server.
 */
public final class ExampleNamespace implements AutoCloseable {
  private final ApiServer server = ApiServer.begin();
  private final RealCluster cluster = server.cluster();
  private final String name = cluster.newNamespace();
  private final KubernetesClient client = cluster.client();
  private boolean isDown;

  public ExampleNamespace() throws Exception {}

  /** Like {@code kubectl apply}. */
  public void apply(Path manifest) throws IOException {
    try (InputStream in = Files.newInputStream(manifest)) {
      for (HasMetadata item : client.load(in).items()) {
        client.resource(item).inNamespace(name).fieldValidation(Validation.STRICT).create();
      }
    }
  }

  /** Creates a pod from the Deployment's template, and returns that template. */
  public PodTemplateSpec createPod(String deployment, String pod) {
    PodTemplateSpec template =
        client
            .apps()
            .deployments()
            .inNamespace(name)
            .withName(deployment)
            .get()
            .getSpec()
            .getTemplate();
    Pod created =
        new PodBuilder()
            .withNewMetadataLike(template.getMetadata())
            .withName(pod)
            .endMetadata()
            .withSpec(template.getSpec())
            .build();
    client.pods().inNamespace(name).resource(created).create();
    return template;
  }

  /** Returns a kubeconfig with this namespace, and only the permissions of a service account. */
  public Path kubeconfig(String account) throws IOException {
    Config config = Serialization.unmarshal(cluster.kubeconfig(cluster.port()), Config.class);
    String token = cluster.token(account, name);
    config.getUsers().forEach(it -> it.setUser(new AuthInfoBuilder().withToken(token).build()));
    config.getContexts().forEach(it -> it.getContext().setNamespace(name));
    Path file = Files.createTempFile(Path.of("target"), "kubeconfig", ".yaml").toAbsolutePath();
    return Files.writeString(file, Serialization.asYaml(config));
  }

  /** The names of the pods that the Service selects. */
  public List<String> podsOf(String service) {
    Map<String, String> selector =
        client.services().inNamespace(name).withName(service).get().getSpec().getSelector();
    return client.pods().inNamespace(name).withLabels(selector).list().getItems().stream()
        .map(it -> it.getMetadata().getName())
        .toList();
  }

  public void deleteLeases() {
    client.leases().inNamespace(name).delete();
  }

  /** Kills the API server until this namespace is closed. */
  public void stopApiServer() {
    isDown = true;
    server.stop();
  }

  @Override
  public void close() throws IOException {
    client.close();
    if (isDown) {
      try {
        server.start();
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }
}
