package dev.incumbent.lab.bench.servers;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lab.bench.throughput.OperationRate;

/** Servers that end in good order and are started again, in turn, on what clients have written. */
public final class RestartBenchmark implements Workload {
  /** Until the others have got used to it. */
  private static final long PAUSE_MILLIS = 1_000;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    new OperationRate("write", 64).run(deployment, 1, Figure.in("uncounted"));
    for (int i = 0; i < times; i++) {
      Thread.sleep(PAUSE_MILLIS);
      measured.addNanos(deployment.restartNanos(i % OurSystem.SERVERS));
    }
  }
}
