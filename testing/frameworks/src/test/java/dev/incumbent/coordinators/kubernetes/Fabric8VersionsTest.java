package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.frameworks.ExampleBuild;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An application whose BOM selects another major version of fabric8, on a real API server. It is
 * isolated because another test stops that server.
 */
@Tag("frameworks")
@Isolated
@Timeout(900)
final class Fabric8VersionsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "6.13.5, okhttp, Add io.fabric8:kubernetes-httpclient-jdk",
    "8.0.0, vertx5, incumbent.shaded.fabric8.jdkhttp read orders"
  })
  void leadsAndLeavesTheApplicationItsOwnClient(
      String version, String defaultClient, String withoutIt) throws Exception {
    String libraries =
        ExampleBuild.resolve(
            "io.fabric8:kubernetes-client-bom:" + version,
            "incumbent",
            "incumbent-coordinator-kubernetes");
    assertThat(libraries).contains("kubernetes-client-api-" + version);

    assertThat(run(libraries))
        .contains("io.fabric8.kubernetes.client." + defaultClient + " read orders");
    assertThat(run(libraries.replace("kubernetes-httpclient-", "excluded-"))).contains(withoutIt);
  }

  private String run(String libraries) throws Exception {
    RealCluster cluster = RealCluster.begin();
    Path log = directory.resolve("application.log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                "target/test-classes" + File.pathSeparator + libraries,
                Application.class.getName(),
                cluster.url(cluster.port(), cluster.newNamespace()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      process.waitFor(2, TimeUnit.MINUTES);
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
      cluster.stop();
    }
  }

  /** Leads twice, waits for the watch, and reads the Lease with its own client. */
  static final class Application {
    public static void main(String[] args) throws Exception {
      KubernetesAddress address = KubernetesAddress.of(URI.create(args[0]));
      for (int i = 0; i < 2; i++) {
        Semaphore led = new Semaphore(0);
        try (Incumbent incumbent = Incumbent.connect(args[0])) {
          var _ = incumbent.lead("orders", _ -> led.release());
          led.acquire();
        }
      }
      CompletableFuture<ElectionName> changed = new CompletableFuture<>();
      Config own = address.reload();
      try (KubernetesLeaseStore store = KubernetesLeaseStore.open(address, Duration.ofSeconds(30));
          KubernetesClient client = new KubernetesClientBuilder().withConfig(own).build()) {
        store.onChange(changed::complete);
        var lease =
            client.leases().inNamespace(address.namespace()).withName(changed.get().value()).get();
        System.out.println(
            client.getHttpClient().getClass().getPackageName()
                + " read "
                + lease.getMetadata().getName());
      }
      System.exit(0);
    }
  }
}
