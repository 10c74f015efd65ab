package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;

/** Crashes of the leader's process: from {@code kill -9} to the new leader's work. */
public final class CrashBenchmark implements Workload {
  /** Until the process that takes the dead one's seat stands, and everything is quiet again. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.electorate().awaitLeader(0);
      long killed = deployment.kill(old);
      measured.addNanos(deployment.electorate().awaitLeader(old.token()).electedNanos() - killed);
      deployment.revive(old.seat());
      Thread.sleep(SETTLE_MILLIS);
    }
  }
}
