package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures the systems in alternating rounds (A B A B), so that other load on the machine affects
 * them alike. Each round has its own processes, which stop before the next round. Rates are
 * measured by {@link RateComparison} instead.
 *
 * <p>Not thread-safe, except for {@link #close}.
 *
 * <p>Candidates timestamp events with {@code System.nanoTime()}, which on Linux is one clock for
 * all processes. Each turn starts new processes, which settle for three seconds and then warm up,
 * every system by the same rule: 50 times for hand-overs, once for crashes and pauses, and twice
 * for {@code mass-acquire}.
 */
public final class Comparison implements AutoCloseable {
  private final TemporaryDirectory directory = new TemporaryDirectory("incumbent-bench-");
  private final Consumer<String> progress;
  private final Duration rateWarmUp;
  private volatile Optional<Runnable> roundCleanup = Optional.empty();

  public Comparison(Consumer<String> progress) {
    this(progress, RateWorkload.DEFAULT_WARM_UP);
  }

  public Comparison(Consumer<String> progress, Duration rateWarmUp) {
    this.progress = progress;
    this.rateWarmUp = rateWarmUp;
  }

  /** Measures each system {@code runs} times. The first system is Incumbent. */
  public BenchmarkResult run(Benchmark benchmark, List<ComparedSystem> systems, int runs)
      throws InterruptedException {
    progress.accept(TimeEstimate.text(estimateMillis(benchmark, systems, runs)));
    MachineDescription machine = MachineDescription.now(directory.path());
    List<BenchmarkResult.Measured> measured = new ArrayList<>();
    for (ComparedSystem system : systems) {
      measured.add(
          new BenchmarkResult.Measured(
              system, Figure.in(benchmark.unit().label()), new ArrayList<>()));
    }
    if (benchmark.procedure() instanceof RateWorkload workload) {
      try (RateComparison rates = new RateComparison(workload, progress)) {
        registerCleanup(rates::close);
        for (BenchmarkResult.Measured result : measured) {
          rates.start(result, newRoundDirectory());
        }
        return new BenchmarkResult(
            benchmark, machine, measured, Optional.of(rates.run(rateWarmUp, runs)));
      } finally {
        roundCleanup = Optional.empty();
      }
    }
    int rounds = Math.min(benchmark.procedure().rounds(), runs);
    for (int round = 0; round < rounds; round++) {
      int share = share(runs, rounds, round);
      for (BenchmarkResult.Measured result : measured) {
        progress.accept(
            "round "
                + (round + 1)
                + " of "
                + rounds
                + ": "
                + result.system().name()
                + ", "
                + share
                + " runs");
        measure(benchmark, result, share);
      }
    }
    return new BenchmarkResult(benchmark, machine, measured);
  }

  /** Roughly how long {@link #run} takes on an idle machine. */
  public long estimateMillis(Benchmark benchmark, List<ComparedSystem> systems, int runs) {
    BenchmarkProcedure procedure = benchmark.procedure();
    boolean isRate = procedure instanceof RateWorkload;
    int rounds = isRate ? 1 : Math.min(procedure.rounds(), runs);
    long millis = isRate ? systems.size() * rateWarmUp.toMillis() : 0;
    for (int round = 0; round < rounds; round++) {
      for (ComparedSystem system : systems) {
        millis +=
            procedure.estimateRoundMillis(
                system, benchmark.runs().warmUpRuns() + share(runs, rounds, round));
      }
    }
    return millis;
  }

  /** The number of runs in that round. */
  static int share(int runs, int rounds, int round) {
    return runs / rounds + (round < runs % rounds ? 1 : 0);
  }

  private void measure(Benchmark benchmark, BenchmarkResult.Measured result, int runs)
      throws InterruptedException {
    int warmUpRuns = benchmark.runs().warmUpRuns();
    BenchmarkRun run =
        new BenchmarkRun(
            result.system(),
            newRoundDirectory(),
            warmUpRuns,
            runs,
            result.figure(),
            this::registerCleanup);
    try {
      result.violations().addAll(benchmark.procedure().measureRound(run));
    } catch (IllegalStateException e) {
      throw BenchmarkErrors.unfinished(result.system(), e);
    } finally {
      roundCleanup = Optional.empty();
    }
  }

  private void registerCleanup(Runnable cleanup) {
    roundCleanup = Optional.of(cleanup);
  }

  private Path newRoundDirectory() {
    try {
      return Files.createTempDirectory(directory.path(), "side-");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make a folder in " + directory.path(), e);
    }
  }

  /** Stops every process that it started, and deletes their files. Idempotent and thread-safe. */
  @Override
  public void close() {
    roundCleanup.ifPresent(Runnable::run);
    directory.close();
  }
}
