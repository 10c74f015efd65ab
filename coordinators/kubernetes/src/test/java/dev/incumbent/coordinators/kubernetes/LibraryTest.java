package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import java.io.File;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The adapter in a child JVM whose common pool is blocked, beside several sets of libraries. */
@Tag("kubernetes")
@Timeout(300)
final class LibraryTest {
  private static final Pattern EXCLUDED =
      Pattern.compile(
          "<artifactId>(kubernetes-(?:model|httpclient)-[a-z]+)</artifactId>\\s*</excl");

  @Test
  void worksWithoutTheLibrariesThatTheCommandLineExcludes() throws Exception {
    String excluded =
        EXCLUDED
            .matcher(Files.readString(Path.of("../../apps/cli/pom.xml")))
            .results()
            .map(it -> it.group(1))
            .collect(Collectors.joining("|"));
    assertThat(excluded).contains("kubernetes-model-gatewayapi", "kubernetes-httpclient-vertx");
    assertWorksWithout(excluded + "|kubernetes-httpclient|bc[a-z]+-jdk18on|netty|vertx");
  }

  /** The tests have Vert.x 5, like the etcd adapter, with which fabric8's Vert.x client fails. */
  @ParameterizedTest
  @CsvSource({"vertx, jdk", "jdk, vertx"})
  void doesNotUseTheApplicationsHttpClient(String present, String absent) throws Exception {
    assertThat(System.getProperty("java.class.path")).contains("kubernetes-httpclient-" + present);
    assertWorksWithout("kubernetes-httpclient-" + absent);
  }

  private static void assertWorksWithout(String artifacts) throws Exception {
    Pattern absent = Pattern.compile(".*/(" + artifacts + ")-[^/]*");
    String classPath =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(it -> !absent.matcher(it).matches())
            .collect(Collectors.joining(File.pathSeparator));
    RealCluster cluster = RealCluster.begin();
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:ActiveProcessorCount=8",
                "-cp",
                classPath,
                LibraryTest.class.getName(),
                cluster.url(cluster.port(), cluster.newNamespace()) + "&pod=web-0")
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
      assertThat(output).contains("led and watched").doesNotContain("NoClassDefFound", "fabric8");
    } finally {
      process.destroyForcibly();
      cluster.stop();
    }
  }

  /** Runs in the child JVM, which must then exit by itself. */
  public static void main(String[] args) throws Exception {
    Semaphore never = new Semaphore(0);
    for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
      ForkJoinPool.commonPool().execute(never::acquireUninterruptibly);
    }
    Set<ElectionName> changed = ConcurrentHashMap.newKeySet();
    KubernetesAddress address = KubernetesAddress.of(URI.create(args[0]));
    try (KubernetesLeaseStore observer =
            KubernetesLeaseStore.open(address, Duration.ofSeconds(30));
        Coordinator coordinator = Leading.connect(args[0])) {
      observer.onChange(changed::add);
      Leadership first = Leading.next(Leading.leaderships(coordinator, "a"));
      Await.until("the watch reports the grant", () -> changed.remove(Leading.ORDERS));
      Await.until("the watch reports a renewal", () -> changed.remove(Leading.ORDERS));
      System.out.println("led and watched, with token " + first.token());
    }
  }
}
