package dev.incumbent.lab.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.Benchmarks;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkResult;
import dev.incumbent.lab.bench.driver.Comparison;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.peers.PeerSystems;
import dev.incumbent.lab.bench.servers.SoakBenchmark;
import dev.incumbent.lab.bench.throughput.RenewalsBenchmark;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the large benchmarks at a small size, with real servers and processes. A peer's tests run
 * only if its server and the jar with its client are available.
 */
@Tag("bench")
@Isolated("a concurrent benchmark would starve its leader of CPU")
class ScaleBenchmarksTest {
  private static final int FEW = 20;

  @Test
  void measuresMassAcquisition() throws InterruptedException {
    BenchmarkResult result = measure(new IncumbentSystem(), new MassAcquireBenchmark(FEW));

    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(result.incumbent().figure().count()).isEqualTo(1);
    assertThat(result.incumbent().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresMassFailover() throws InterruptedException {
    BenchmarkResult result = measure(new IncumbentSystem(), new MassFailoverBenchmark(FEW));

    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(result.incumbent().figure().count()).isEqualTo(1);
    assertThat(result.incumbent().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresSessionRenewals() throws InterruptedException {
    BenchmarkResult result = measure(new IncumbentSystem(), new RenewalsBenchmark(2, FEW, 5_000));

    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(result.incumbent().figure().median()).isGreaterThan(2 * FEW / 5.0);
  }

  @Test
  void measuresTheCostOfHeldElections() throws InterruptedException {
    ScaleBenchmark scale = new ScaleBenchmark(2_000);
    BenchmarkResult result = measure(scale.incumbent(), scale, 0);

    Figure figure = result.incumbent().figure();
    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(figure.min()).isGreaterThan(10);
    assertThat(figure.beside("held", "elections").min()).isEqualTo(2_000);
    assertThat(scale.steps())
        .containsExactly(0, 1_000, 2_000)
        .allSatisfy(held -> assertThat(scale.memory(figure, held).orElseThrow().min()).isPositive())
        .allSatisfy(
            held -> assertThat(scale.cycles(figure, held).orElseThrow().min()).isPositive());
  }

  @Test
  void measuresResourceUsageAtHalfLoad() throws InterruptedException {
    BenchmarkResult result = measure(new IncumbentSystem(), new SoakBenchmark());

    Figure figure = result.incumbent().figure();
    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(figure.count()).isEqualTo(1);
    assertThat(figure.min()).as("MiB of three JVMs").isGreaterThan(100);
    assertThat(figure.beside()).containsOnlyKeys("descriptors", "log", "snapshots", "threads");
    assertThat(figure.beside("threads", "threads").min()).isGreaterThan(30);
    assertThat(figure.beside("descriptors", "descriptors").min()).isGreaterThan(30);
    assertThat(figure.beside("log", "MiB").min()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresAPeersMassAcquisition(String peer) throws InterruptedException {
    BenchmarkResult result =
        measure(requirePeer(peer, Benchmarks.HANDOVER), new MassAcquireBenchmark(FEW));

    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(result.incumbent().figure().median()).isPositive().isFinite();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresAPeersMassFailover(String peer) throws InterruptedException {
    BenchmarkResult result =
        measure(requirePeer(peer, Benchmarks.CRASH), new MassFailoverBenchmark(FEW));

    assertThat(result.incumbent().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresRenewalsOfEtcdsLeases() throws InterruptedException {
    ComparedSystem etcd = requirePeer("etcd", Benchmarks.RENEWALS);

    BenchmarkResult result = measure(etcd, new RenewalsBenchmark(2, FEW, 5_000));

    assertThat(result.incumbent().violations()).isEmpty();
    assertThat(result.incumbent().figure().median()).isPositive();
  }

  /** Returns the peer's last variant, which is the tuned one if the benchmark has it. */
  private static ComparedSystem requirePeer(String name, Benchmark benchmark) {
    Path jar =
        Stream.of("../../target/launcher", "../../lab/peers/target")
            .map(
                directory -> Path.of(directory, "incumbent-peers.jar").toAbsolutePath().normalize())
            .filter(Files::isRegularFile)
            .findFirst()
            .orElse(Path.of(""));
    assumeTrue(Files.isRegularFile(jar), "no jar with the peers' clients");
    assumeTrue(!name.equals("etcd") || isOnPath("etcd"), "no etcd here");
    List<ComparedSystem> systems =
        PeerSystems.require(benchmark, List.of(name), System.getenv(), jar);
    return systems.getLast();
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  private static BenchmarkResult measure(ComparedSystem system, Workload workload)
      throws InterruptedException {
    return measure(system, workload, 1);
  }

  private static BenchmarkResult measure(ComparedSystem system, Workload workload, int warmUpRuns)
      throws InterruptedException {
    Benchmark benchmark =
        new Benchmark(
            "few",
            "of few",
            new MeasuredUnit("of it", MeasuredUnit.Better.LOWER),
            new Benchmark.Runs(1, 1, warmUpRuns),
            workload,
            Benchmark.PeerSettings.DEFAULT);
    try (Comparison comparison = new Comparison(_ -> {}, Duration.ofSeconds(2))) {
      return comparison.run(benchmark, List.of(system), 1);
    }
  }
}
