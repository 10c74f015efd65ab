package dev.incumbent.lab.bench.servers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import java.util.List;

/** Measures how long new servers take to start on empty data directories, without candidates. */
public final class StartupBenchmark implements BenchmarkProcedure {
  /**
   * One run's processes and their directory. It is deleted with them, because servers preallocate
   * disk space.
   */
  private record Sandbox(TemporaryDirectory directory, ChildProcesses children)
      implements AutoCloseable {
    static Sandbox create() {
      TemporaryDirectory directory = new TemporaryDirectory("incumbent-bench-");
      return new Sandbox(directory, new ChildProcesses(directory.path()));
    }

    @Override
    public void close() {
      children.close();
      directory.close();
    }
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    return runs * START_MILLIS / 2;
  }

  @Override
  public List<String> measureRound(BenchmarkRun run) throws InterruptedException {
    Figure discarded = Figure.millis();
    for (int i = 0; i < run.warmUpRuns() + run.runs(); i++) {
      start(run, i < run.warmUpRuns() ? discarded : run.figure());
    }
    return List.of();
  }

  private static void start(BenchmarkRun run, Figure figure) throws InterruptedException {
    try (Sandbox sandbox = Sandbox.create()) {
      run.registerCleanup().accept(sandbox::close);
      SystemServers servers = run.system().servers(sandbox.children(), sandbox.directory().path());
      long startNanos = System.nanoTime();
      servers.start();
      figure.addNanos(System.nanoTime() - startNanos);
    }
  }
}
