package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures sides in turn, A B A B, each on processes of its own that are gone when the next side's
 * turn comes: what else the machine does meets all of them alike.
 *
 * <p>Threads: for use by one, but for {@link #close}.
 */
public final class Comparison implements AutoCloseable {
  /** How often each side's turn comes, unless it is to last. */
  static final int ROUNDS = 2;

  private final TemporaryDirectory folder = new TemporaryDirectory("incumbent-bench-");
  private final Consumer<String> told;
  private volatile Optional<Runnable> open = Optional.empty();

  /** Tells {@code told} of its progress. */
  public Comparison(Consumer<String> told) {
    this.told = told;
  }

  /** Measures the benchmark {@code runs} times on each side, the first of which is ours. */
  public BenchmarkResult run(Benchmark benchmark, List<ComparedSystem> sides, int runs)
      throws InterruptedException {
    MachineDescription before = MachineDescription.now(folder.path());
    List<BenchmarkResult.Measured> measured = new ArrayList<>();
    for (ComparedSystem system : sides) {
      measured.add(
          new BenchmarkResult.Measured(
              system, Figure.in(benchmark.unit().word()), new ArrayList<>()));
    }
    int rounds = Math.min(benchmark.workload().rounds(), runs);
    for (int round = 0; round < rounds; round++) {
      int share = share(runs, rounds, round);
      for (BenchmarkResult.Measured one : measured) {
        told.accept(
            "round "
                + (round + 1)
                + " of "
                + rounds
                + ": "
                + one.side().name()
                + ", "
                + share
                + " runs");
        measure(benchmark, one, share);
      }
    }
    return new BenchmarkResult(benchmark, before, measured);
  }

  /** How many of the runs fall into that round. */
  static int share(int runs, int rounds, int round) {
    return runs / rounds + (round < runs % rounds ? 1 : 0);
  }

  private void measure(Benchmark benchmark, BenchmarkResult.Measured one, int runs)
      throws InterruptedException {
    int uncounted = benchmark.runs().uncounted();
    BenchmarkRun run =
        new BenchmarkRun(one.side(), newFolder(), uncounted, runs, one.figure(), this::opened);
    try {
      one.violations().addAll(benchmark.workload().take(run));
    } catch (IllegalStateException e) {
      throw unfinished(one.side(), e);
    } finally {
      open = Optional.empty();
    }
  }

  /** What a benchmark waits for may fail to happen: its leader is replaced when it starves, say. */
  public static CommandFailedException unfinished(
      ComparedSystem system, IllegalStateException why) {
    String message =
        "%s could not be measured: %s. If the machine had other work, try again without it"
            .formatted(system.name(), why.getMessage());
    return new CommandFailedException(
        ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, message));
  }

  private void opened(Runnable closing) {
    open = Optional.of(closing);
  }

  private Path newFolder() {
    try {
      return Files.createTempDirectory(folder.path(), "side-");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make a folder in " + folder.path(), e);
    }
  }

  /** Ends every process that it started, and deletes what they wrote. Idempotent; by any thread. */
  @Override
  public void close() {
    open.ifPresent(Runnable::run);
    folder.close();
  }
}
