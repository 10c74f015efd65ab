package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.AuthInfoBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("kubernetes")
final class RealStoreTest extends LeaseStoreKit {
  private static final String EXEC_API = "client.authentication.k8s.io/v1";
  private static RealCluster cluster;
  private static String rotated;

  @BeforeAll
  static void begin() throws Exception {
    cluster = RealCluster.begin();
    rotated = cluster.newNamespace();
    try (KubernetesClient client = cluster.client()) {
      client.raw(
          "/apis/rbac.authorization.k8s.io/v1/namespaces/" + rotated + "/rolebindings",
          "POST",
          Map.of(
              "metadata", Map.of("name", "app"),
              "roleRef", Map.of("kind", "ClusterRole", "name", "cluster-admin"),
              "subjects", List.of(Map.of("kind", "ServiceAccount", "name", "app"))));
    }
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  @Override
  protected StoreUnderTest store() throws Exception {
    return cluster
        .emptyStore()
        .rotatedBy(
            RealStoreTest::rotate,
            file ->
                (port, timeout) -> {
                  // The library ignores a kubeconfig's tokenFile.
                  String script =
                      """
                      test -e %2$s && printf '{"apiVersion": "%1$s", "status": {"token": "%%s"}}' "$(cat %2$s)"
                      """
                          .formatted(EXEC_API, file);
                  Path program = Files.writeString(file.resolveSibling("token.sh"), script);
                  AuthInfo user =
                      new AuthInfoBuilder()
                          .withNewExec()
                          .withApiVersion(EXEC_API)
                          .withCommand("/bin/sh")
                          .withArgs(program.toString())
                          .endExec()
                          .build();
                  return KubernetesLeaseStore.open(
                      KubernetesAddress.of(URI.create(cluster.urlAs(user, port, rotated))),
                      timeout);
                });
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{meta.helm.sh/release-name: shop}"})
  void givesAnEmptyCoordinatorLeaseOneId(String annotations) throws Exception {
    String namespace = cluster.newNamespace();
    var address = KubernetesAddress.of(URI.create(cluster.url(cluster.port(), namespace)));
    String manifest =
        "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: %s, annotations: %s}";
    try (KubernetesClient client = cluster.client();
        var one = KubernetesLeaseStore.open(address, Duration.ofMinutes(1));
        var two = KubernetesLeaseStore.open(address, Duration.ofMinutes(1))) {
      var lease =
          client
              .resource(manifest.formatted(LeaseNames.COORDINATOR, annotations))
              .inNamespace(namespace);
      Map<String, String> expected = new HashMap<>(lease.create().getMetadata().getAnnotations());
      var racing = CompletableFuture.supplyAsync(two::clusterId);
      assertThat(one.clusterId()).isEqualTo(racing.get());
      expected.put(LeaseFormat.CLUSTER, one.clusterId());
      assertThat(lease.get().getMetadata().getAnnotations()).isEqualTo(expected);
    }
  }

  /** A token is revoked with its service account. */
  private static String rotate() {
    try (KubernetesClient client = cluster.client()) {
      var account =
          client
              .resource("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: app}")
              .inNamespace(rotated);
      account.delete();
      account.create();
    }
    return cluster.token("app", rotated);
  }
}
