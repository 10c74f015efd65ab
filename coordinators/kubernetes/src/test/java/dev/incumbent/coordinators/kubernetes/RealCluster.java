package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.AuthInfoBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The tests' own {@link ApiServer}. Each test has a namespace there, which it deletes. */
final class RealCluster implements Cluster {
  private final String kubeconfig;
  private final URI server;
  private final List<String> namespaces = new ArrayList<>();

  RealCluster(String kubeconfig, URI server) {
    this.kubeconfig = kubeconfig;
    this.server = server;
  }

  static RealCluster begin() throws Exception {
    return ApiServer.begin().cluster();
  }

  @Override
  public int port() {
    return server.getPort();
  }

  @Override
  public String kubeconfig(int at) {
    return kubeconfig.replace(server.getHost() + ":" + port(), "127.0.0.1:" + at);
  }

  /** With the rights of a service account, which must be there, and with no others. */
  String urlAs(String account, String namespace) throws IOException {
    return urlAs(
        new AuthInfoBuilder().withToken(token(account, namespace)).build(), port(), namespace);
  }

  String urlAs(AuthInfo user, int at, String namespace) throws IOException {
    var file =
        Serialization.unmarshal(kubeconfig(at), io.fabric8.kubernetes.api.model.Config.class);
    file.getUsers().forEach(it -> it.setUser(user));
    return Cluster.url(Serialization.asYaml(file), namespace);
  }

  String token(String account, String namespace) {
    try (KubernetesClient client = client()) {
      String made =
          client.raw(
              "/api/v1/namespaces/" + namespace + "/serviceaccounts/" + account + "/token",
              "POST",
              Map.of("apiVersion", "authentication.k8s.io/v1", "kind", "TokenRequest"));
      return Serialization.unmarshal(made, GenericKubernetesResource.class).get("status", "token");
    }
  }

  @Override
  public synchronized String newNamespace() {
    String name = "incumbent-test-" + UUID.randomUUID();
    try (KubernetesClient client = client()) {
      client
          .namespaces()
          .resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
          .create();
    }
    namespaces.add(name);
    return name;
  }

  @Override
  public synchronized void stop() {
    try (KubernetesClient client = client()) {
      namespaces.forEach(it -> {
        client.leases().inNamespace(it).delete();
        client.namespaces().withName(it).delete();
      });
    }
  }
}
