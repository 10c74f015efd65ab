package dev.incumbent.lab.bench.servers;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.throughput.OperationRate;

/**
 * Stops the servers gracefully, one at a time, and measures their restart on data that clients have
 * written.
 */
public final class RestartBenchmark implements Workload {
  /** Long enough for the other servers to settle after a restart. */
  private static final long PAUSE_MILLIS = 1_000;

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return 2 * OperationRate.RUN_MILLIS + runs * (PAUSE_MILLIS + 2_000);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    new OperationRate("write", 64).run(deployment, 1, Figure.in("uncounted"));
    for (int i = 0; i < times; i++) {
      Thread.sleep(PAUSE_MILLIS);
      measured.addNanos(deployment.timeRestartNanos(i % BenchProcesses.SERVERS));
    }
  }
}
