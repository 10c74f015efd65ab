package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A credential program in the second of two default kubeconfigs. Nothing connects. */
@Tag("kubernetes")
@Isolated
final class CredentialProgramTest {
  private static final String PRINT =
      "echo '{\"apiVersion\": \"v1\", \"status\": {\"token\": \"'$SECRET$1'\"}}'";

  private static final String CONTEXT =
      """
      current-context: c
      contexts: [{name: c, context: {cluster: c, user: u, namespace: shop}}]
      users: null
      """;

  private static final String CLUSTER_AND_USER =
      """
      clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1', certificate-authority: ca}}]
      users:
      - name: u
        user:
          exec: {apiVersion: v1, command: ./login, args: [ed], env: [{name: SECRET, value: plant}]}
      """;

  @TempDir Path directory;

  private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
  private final StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());

  @BeforeEach
  void setUp() throws IOException {
    Path first = Files.writeString(directory.resolve("first"), CONTEXT);
    Path second = Files.createDirectory(directory.resolve("other")).resolve("second");
    Files.writeString(second, CLUSTER_AND_USER);
    System.setProperty(Config.KUBERNETES_KUBECONFIG_FILE, first + File.pathSeparator + second);
    Logger.getLogger("").addHandler(handler);
  }

  @AfterEach
  void tearDown() {
    Logger.getLogger("").removeHandler(handler);
    System.clearProperty(Config.KUBERNETES_KUBECONFIG_FILE);
  }

  @Test
  void logsInAlthoughTheProgramPrintsAWarning() throws IOException {
    KubernetesAddress address = read("echo a warning >&2; " + PRINT);

    assertThat(address.namespace()).isEqualTo("shop");
    assertThat(address.reload().getAutoOAuthToken()).isEqualTo("planted");
    assertThat(address.config().getCaCertFile()).isEqualTo(directory + "/other/ca");
    assertThat(log()).doesNotContain("planted");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo token $SECRET$1 has expired; exit 1",
        "echo token $SECRET$1 has expired >&2; exit 1",
        "echo $SECRET$1",
        "printf %s '{\"apiVersion\": \"v1\", \"status\": {\"token\": \"planted\\nlines\"}}'"
      })
  void logsNothingThatAFailingProgramPrints(String script) throws IOException {
    Config config = read(script).reload();

    assertThat(log()).doesNotContain("planted");
    assertThat(Kubeconfigs.hasCredentials(config)).isFalse();
  }

  @Test
  void leavesTheLoggingOfTheApplicationsOwnClientAlone() throws IOException {
    var _ = read("echo token $SECRET$1 has expired; exit 1");

    var _ = Config.autoConfigure(null);

    assertThat(log()).contains("token planted has expired");
  }

  private KubernetesAddress read(String script) throws IOException {
    Path program = Files.writeString(directory.resolve("other/login"), "#!/bin/sh\n" + script);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return KubernetesAddress.of(URI.create("kubernetes:/"));
  }

  private String log() {
    handler.flush();
    return logged.toString(StandardCharsets.UTF_8);
  }
}
