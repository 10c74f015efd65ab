package dev.incumbent.lab.bench.servers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import java.util.List;

/** New servers on empty folders, again and again; no candidates. */
public final class StartupBenchmark implements BenchmarkProcedure {
  /** Processes, and a folder that goes with them: servers take space in advance. */
  private record Stand(TemporaryDirectory folder, ChildProcesses children)
      implements AutoCloseable {
    static Stand make() {
      TemporaryDirectory folder = new TemporaryDirectory("incumbent-bench-");
      return new Stand(folder, new ChildProcesses(folder.path()));
    }

    @Override
    public void close() {
      children.close();
      folder.close();
    }
  }

  @Override
  public List<String> take(BenchmarkRun run) throws InterruptedException {
    Figure uncounted = Figure.millis();
    for (int i = 0; i < run.uncounted() + run.runs(); i++) {
      start(run, i < run.uncounted() ? uncounted : run.figure());
    }
    return List.of();
  }

  private static void start(BenchmarkRun run, Figure figure) throws InterruptedException {
    try (Stand stand = Stand.make()) {
      run.opened().accept(stand::close);
      SystemServers servers = run.side().servers(stand.children(), stand.folder().path());
      long begin = System.nanoTime();
      servers.start();
      figure.addNanos(System.nanoTime() - begin);
    }
  }
}
