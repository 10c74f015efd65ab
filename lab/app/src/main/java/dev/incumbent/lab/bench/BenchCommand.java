package dev.incumbent.lab.bench;

import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.Output;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench}: runs a benchmark, and checks the guarantees during the run. */
@Command(
    name = "bench",
    description = {
      "Runs a benchmark on three servers and three candidates, and checks the history.",
      "Each is a separate process. Other systems are measured by the same driver on "
          + "their own servers, alternating with Incumbent.",
      "'bench crash --coordinator jdbc:postgresql:...' measures fast failover in that "
          + "database, using temporary schemas.",
      "Exits with 1 if a guarantee is violated. Run it on an otherwise idle machine."
    })
public final class BenchCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "NAME",
      description = "The benchmark: ${COMPLETION-CANDIDATES}.",
      completionCandidates = BenchmarkNames.class)
  private String name = "";

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "The number of measurements. Default: depends on the benchmark.")
  private @Nullable Integer runs;

  @Option(
      names = "--against",
      split = ",",
      paramLabel = "PEER",
      description =
          "Also measure these systems for comparison: etcd, zookeeper. Requires a source "
              + "checkout.")
  private List<String> against = List.of();

  private final GlobalOptions options;

  /** The names of all benchmarks. */
  static final class BenchmarkNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Benchmark.ALL.stream().map(Benchmark::word).iterator();
    }
  }

  public BenchCommand(GlobalOptions options) {
    this.options = options;
  }

  /** Only the option selects a database: the environment may name one that is in production. */
  private Benchmark benchmark() {
    Benchmark named = Benchmark.of(name);
    return options
        .givenCoordinatorUri()
        .filter(uri -> named.equals(Benchmark.CRASH) && !uri.startsWith("incumbent:"))
        .map(DatabaseCrashBenchmark::at)
        .orElse(named);
  }

  @Override
  public Integer call() throws InterruptedException {
    Benchmark benchmark = benchmark();
    int times = benchmark.requireRuns(runs == null ? benchmark.runs().usual() : runs);
    List<ComparedSystem> sides = new ArrayList<>(benchmark.workload().sides());
    sides.addAll(
        PeerSystems.require(
            benchmark, against, options.surroundings().environment(), PeerSystems.jar()));
    Output output = options.output();
    try (Comparison comparison = new Comparison(output::note)) {
      Thread closer = new Thread(comparison::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(closer);
      BenchmarkResult result = comparison.run(benchmark, sides, times);
      Runtime.getRuntime().removeShutdownHook(closer);
      output.answer(() -> BenchmarkText.table(result), () -> BenchmarkJson.of(result));
      return result.clean() ? ExitCode.DONE : ExitCode.NO;
    }
  }
}
