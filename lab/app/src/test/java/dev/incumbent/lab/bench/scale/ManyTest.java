package dev.incumbent.lab.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.Benchmarks;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.OurSystem;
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
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is measured of many, of few: on real servers, with real processes. Peers are met where their
 * servers and the jar with their clients are.
 */
@Tag("bench")
@Isolated("beside another benchmark its leader starves, and is replaced")
class ManyTest {
  private static final int FEW = 20;

  @Test
  void measuresElectionsAcquiredByOneOfOurProcesses() throws InterruptedException {
    BenchmarkResult result = measure(new OurSystem(), new MassAcquireBenchmark(FEW));

    assertThat(result.ours().violations()).isEmpty();
    assertThat(result.ours().figure().count()).isEqualTo(1);
    assertThat(result.ours().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresHowManyOfOursAreLedByAnotherAfterACrash() throws InterruptedException {
    BenchmarkResult result = measure(new OurSystem(), new MassFailoverBenchmark(FEW));

    assertThat(result.ours().violations()).isEmpty();
    assertThat(result.ours().figure().count()).isEqualTo(1);
    assertThat(result.ours().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresRenewalsOfOurSessions() throws InterruptedException {
    BenchmarkResult result = measure(new OurSystem(), new RenewalsBenchmark(2, FEW, 5_000));

    assertThat(result.ours().violations()).isEmpty();
    assertThat(result.ours().figure().median()).isGreaterThan(2 * FEW / 5.0);
  }

  @Test
  void showsWhatElectionsCostThatAreHeld() throws InterruptedException {
    ScaleBenchmark scale = new ScaleBenchmark(2_000);
    BenchmarkResult result = measure(scale.ours(), scale, 0);

    Figure figure = result.ours().figure();
    assertThat(result.ours().violations()).isEmpty();
    assertThat(figure.min()).isGreaterThan(10);
    assertThat(figure.beside("held", "elections").min()).isEqualTo(2_000);
    assertThat(scale.steps())
        .containsExactly(0, 1_000, 2_000)
        .allSatisfy(held -> assertThat(scale.memory(figure, held).orElseThrow().min()).isPositive())
        .allSatisfy(
            held -> assertThat(scale.cycles(figure, held).orElseThrow().min()).isPositive());
  }

  @Test
  void showsWhatServersTakeAtHalfLoad() throws InterruptedException {
    BenchmarkResult result = measure(new OurSystem(), new SoakBenchmark());

    Figure figure = result.ours().figure();
    assertThat(result.ours().violations()).isEmpty();
    assertThat(figure.count()).isEqualTo(1);
    assertThat(figure.min()).as("MiB of three JVMs").isGreaterThan(100);
    assertThat(figure.beside()).containsOnlyKeys("descriptors", "log", "snapshots", "threads");
    assertThat(figure.beside("threads", "threads").min()).isGreaterThan(30);
    assertThat(figure.beside("descriptors", "descriptors").min()).isGreaterThan(30);
    assertThat(figure.beside("log", "MiB").min()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresElectionsAcquiredByOneOfAPeersProcesses(String peer) throws InterruptedException {
    BenchmarkResult result =
        measure(requirePeer(peer, Benchmarks.HANDOVER), new MassAcquireBenchmark(FEW));

    assertThat(result.ours().violations()).isEmpty();
    assertThat(result.ours().figure().median()).isPositive().isFinite();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd", "zookeeper"})
  void measuresHowManyOfAPeersAreLedByAnotherAfterACrash(String peer) throws InterruptedException {
    BenchmarkResult result =
        measure(requirePeer(peer, Benchmarks.CRASH), new MassFailoverBenchmark(FEW));

    assertThat(result.ours().figure().median()).isPositive().isFinite();
  }

  @Test
  void measuresRenewalsOfEtcdsLeases() throws InterruptedException {
    ComparedSystem etcd = requirePeer("etcd", Benchmarks.RENEWALS);

    BenchmarkResult result = measure(etcd, new RenewalsBenchmark(2, FEW, 5_000));

    assertThat(result.ours().violations()).isEmpty();
    assertThat(result.ours().figure().median()).isPositive();
  }

  /** The last is the peer at the settings that notice silence soonest, where there are such. */
  private static ComparedSystem requirePeer(String name, Benchmark benchmark) {
    Path jar =
        Stream.of("../../target/launcher", "../../lab/peers/target")
            .map(folder -> Path.of(folder, "incumbent-peers.jar").toAbsolutePath().normalize())
            .filter(Files::isRegularFile)
            .findFirst()
            .orElse(Path.of(""));
    assumeTrue(Files.isRegularFile(jar), "no jar with the peers' clients");
    assumeTrue(!name.equals("etcd") || isOnPath("etcd"), "no etcd here");
    List<ComparedSystem> sides =
        PeerSystems.require(benchmark, List.of(name), System.getenv(), jar);
    return sides.get(sides.size() - 1);
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private static BenchmarkResult measure(ComparedSystem system, Workload workload)
      throws InterruptedException {
    return measure(system, workload, 1);
  }

  private static BenchmarkResult measure(ComparedSystem system, Workload workload, int uncounted)
      throws InterruptedException {
    Benchmark few =
        new Benchmark(
            "few",
            "of few",
            new MeasuredUnit("of it", MeasuredUnit.Better.LOWER),
            new Benchmark.Runs(1, 1, uncounted),
            workload,
            Benchmark.PeerSettings.DEFAULT);
    try (Comparison comparison = new Comparison(told -> {})) {
      return comparison.run(few, List.of(system), 1);
    }
  }
}
