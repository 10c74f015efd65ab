package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names a kubeconfig of its own in each URI: the machine's is not looked at. */
final class KubernetesAddressTest {
  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      current-context: one
      clusters: [{name: here, cluster: {server: 'http://127.0.0.1:1'}}]
      users: [{name: anna, user: {token: geheim}}]
      contexts:
      - {name: one, context: {cluster: here, user: anna, namespace: shop}}
      - {name: two, context: {cluster: here, user: anna}}
      """;

  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void write() throws IOException {
    file = Files.writeString(directory.resolve("a+config"), KUBECONFIG);
  }

  private KubernetesAddress of(String uri) {
    return KubernetesAddress.of(URI.create(uri.replace("FILE", "kubeconfig=" + file)));
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes:/?FILE, shop",
    "kubernetes:?FILE, shop",
    "kubernetes:///?FILE, shop",
    "kubernetes://billing?FILE, billing",
    "kubernetes://billing/?FILE, billing",
    "kubernetes:/?FILE&context=two, default",
  })
  void takesTheNamespaceOrTheContexts(String uri, String namespace) {
    assertThat(of(uri).namespace()).isEqualTo(namespace);
    assertThat(of(uri)).hasToString("kubernetes://" + namespace);
  }

  @Test
  void takesAPod() {
    assertThat(of("kubernetes:/?FILE&pod=web-0").pod()).contains("web-0");
    assertThat(of("kubernetes:/?FILE").pod()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes://Billing?FILE, 'namespace ''Billing'' is not a valid Kubernetes name'",
    "kubernetes://a.b?FILE, 'namespace ''a.b'' is not a valid Kubernetes name'",
    "kubernetes://anna:geheim@h?FILE, it is malformed",
    "kubernetes://a/orders?FILE, it is malformed",
    "kubernetes:orders, it is malformed",
    "kubernetes:/?FILE&password=geheim, unknown setting",
    "kubernetes:/?FILE&pod, '''pod'' must have exactly one value'",
    "kubernetes:/?FILE&pod=, '''pod'' must have exactly one value'",
    "kubernetes:/?FILE&pod=a&pod=b, '''pod'' must have exactly one value'",
    "kubernetes:/?FILE&pod=$(POD_NAME), is not a valid Kubernetes name",
    "kubernetes:/?kubeconfig=/no/such, kubeconfig /no/such does not exist",
    "kubernetes:/?FILE&context=three, the kubeconfig has no context",
  })
  void refusesWhatLeadsNowhere(String uri, String why) {
    assertThatThrownBy(() -> of(uri))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why)
        .hasMessageContaining("expected kubernetes:/")
        .hasMessageNotContaining("geheim");
  }

  @Test
  void refusesAFileThatIsNoKubeconfig() throws IOException {
    Files.writeString(file, "users: {token: geheim");
    assertThatThrownBy(() -> of("kubernetes:/?FILE"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the kubeconfig cannot be read")
        .hasMessageNotContaining("geheim");
  }

  @Test
  void acceptsTheDefaultServerNameIfAKubeconfigNamesIt() throws IOException {
    Files.writeString(file, KUBECONFIG.replace("http://127.0.0.1:1", Config.DEFAULT_MASTER_URL));
    assertThat(of("kubernetes:/?FILE").config().getMasterUrl())
        .startsWith("https://kubernetes.default.svc");
  }

  @Test
  void rejectsAContextWhoseClusterIsMissing() throws IOException {
    Files.writeString(file, KUBECONFIG.replace("name: here", "name: elsewhere"));
    assertThatThrownBy(() -> of("kubernetes:/?FILE"))
        .hasMessageContaining("no cluster is configured");
  }

  @Test
  void refusesToGuessACluster() {
    assertThatThrownBy(() -> KubernetesAddress.requireCluster("kubernetes:/", null, Config.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("$KUBECONFIG");
  }
}
