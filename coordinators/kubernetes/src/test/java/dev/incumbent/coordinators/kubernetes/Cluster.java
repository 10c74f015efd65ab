package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.kit.store.StoreUnderTest;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** An API server on loopback, and how to reach it. */
interface Cluster {
  int port();

  /** What leads to it by that port: its own, or that of a proxy before it. */
  String kubeconfig(int at);

  /** A namespace that has no Leases. */
  String newNamespace() throws Exception;

  void stop() throws Exception;

  default String url(int at, String namespace) {
    return url(kubeconfig(at), namespace);
  }

  /** The elections of a namespace, with the credentials of that text. */
  static String url(String kubeconfig, String namespace) {
    try {
      Path directory = Files.createDirectories(Path.of("target", "kubeconfigs"));
      Path file = Files.createTempFile(directory, "", ".yaml").toAbsolutePath();
      Files.writeString(file, kubeconfig);
      return "kubernetes://" + namespace + "?kubeconfig=" + file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A place without records. */
  default StoreUnderTest emptyStore() throws Exception {
    String namespace = newNamespace();
    return StoreUnderTest.at(
            port(),
            (at, callTimeout) ->
                KubernetesLeaseStore.open(
                    KubernetesAddress.of(URI.create(url(at, namespace))), callTimeout))
        .damagedBy(election -> {
          try (KubernetesClient client = client()) {
            var lease =
                client.leases().inNamespace(namespace).withName(LeaseNames.of(election)).get();
            lease.getMetadata().getAnnotations().put(LeaseFormat.VERSION, "foreign");
            client.resource(lease).update();
          }
        });
  }

  /** A client of the library's own. */
  default KubernetesClient client() {
    Config config = Config.fromKubeconfig(kubeconfig(port()));
    return new KubernetesClientBuilder().withConfig(config).build();
  }
}
