package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Credentials that are renewed, or asked of a program, while a process runs. */
@Tag("kubernetes")
@Timeout(300)
final class CredentialsTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;
  private MockCluster cluster;

  @BeforeEach
  void begin() throws Exception {
    cluster = MockCluster.begin();
  }

  @AfterEach
  void end() {
    cluster.stop();
  }

  private String kubeconfig(String user) {
    return cluster.kubeconfig(cluster.port()).replace("token: not-to-be-shown", user);
  }

  /** A password stands for a certificate: the library reads either once. */
  @Test
  void readsThemAgainWhenTheyAreRefused() throws Exception {
    Path file = directory.resolve("renewed.yaml");
    Files.writeString(file, kubeconfig("username: a, password: old"));
    URI uri = URI.create("kubernetes://" + cluster.newNamespace() + "?kubeconfig=" + file);
    try (KubernetesLeaseStore store =
        KubernetesLeaseStore.open(KubernetesAddress.of(uri), Duration.ofSeconds(30))) {
      StoredRecord record = new StoredRecord(7, 7, "", Bytes.utf8("first"));
      assertThat(store.compareAndSet(ORDERS, 0, record)).isTrue();

      Files.writeString(file, kubeconfig("username: a, password: new"));
      cluster.objects().accept(HttpClientUtils.basicCredentials("a", "new"));

      Leading.awaitThat("they are read again", () -> isReadable(store));
    }
  }

  private static boolean isReadable(KubernetesLeaseStore store) {
    try {
      return store.read(ORDERS).isPresent();
    } catch (UnavailableException _) {
      return false;
    }
  }

  /** The library would ask the program a minute after the start, and wait for it within a call. */
  @Test
  @Tag("long")
  void l3_leadsOnWhileASlowProgramIsAskedForTheToken() throws Exception {
    Path program = directory.resolve("token.sh");
    Files.writeString(
        program,
        """
        test -e %1$s/asked && sleep 8
        touch %1$s/asked
        echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",'
        echo ' "status": {"token": "any"}}'
        """
            .formatted(directory));
    String exec =
        "exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh, args: ['%s']}";
    String url = Cluster.url(kubeconfig(exec.formatted(program)), cluster.newNamespace());
    try (Coordinator ours = Leading.connect(url)) {
      Leadership led = Leading.next(Leading.leaderships(ours, "ours"));
      assertThat(led.stopSignal().await(Duration.ofSeconds(75))).as("told to stop").isFalse();
    }
  }
}
