package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A named kubeconfig beside fabric8's variables, set as system properties. Nothing connects. */
@Isolated
final class KubeconfigsTest {
  private static final Map<String, String> VARIABLES =
      Map.of(
          Config.KUBERNETES_HTTPS_PROXY, "http://general:1",
          Config.KUBERNETES_NO_PROXY, ".internal",
          Config.KUBERNETES_MASTER_SYSTEM_PROPERTY, "https://other.example",
          Config.KUBERNETES_NAMESPACE_SYSTEM_PROPERTY, "other");

  @BeforeEach
  void set() {
    VARIABLES.forEach(System::setProperty);
  }

  @AfterEach
  void clear() {
    VARIABLES.keySet().forEach(System::clearProperty);
  }

  @ParameterizedTest
  @CsvSource({
    "https://api.example, '', http://general:1, .internal",
    "https://api.internal, http://own:1, http://own:1, ''",
    "https://127.0.0.1:6443, '', , ''",
    "https://localhost, '', , ''",
  })
  void choosesTheProxyLikeKubectlAndKeepsTheCluster(
      String server, String proxyUrl, String proxy, String except, @TempDir Path directory)
      throws IOException {
    String text =
        """
        current-context: c
        clusters:
        - {name: b, cluster: {server: 'https://unused.example', proxy-url: 'http://unused:1'}}
        - {name: c, cluster: {server: '%s', proxy-url: '%s'}}
        contexts: [{name: c, context: {cluster: c, namespace: shop}}]
        """
            .formatted(server, proxyUrl);
    Path file = Files.writeString(directory.resolve("config"), text);
    KubernetesAddress address = KubernetesAddress.of(URI.create("kubernetes:/?kubeconfig=" + file));

    for (Config config : List.of(address.config(), address.reload())) {
      assertThat(config.getHttpsProxy()).isEqualTo(proxy);
      assertThat(String.join(",", NoProxyList.normalize(config.getNoProxy(), server)))
          .isEqualTo(except);
      assertThat(config.getMasterUrl()).startsWith(server);
      assertThat(config.getNamespace()).isEqualTo("shop");
    }
  }
}
