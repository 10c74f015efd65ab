package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;

/**
 * Planned hand-overs between processes: from the return of the old leader's work, which is when it
 * releases, to the new leader's work, which has claimed its fences by then if it has any.
 */
public final class HandoverBenchmark implements Workload {
  /** Between two hand-overs: the old leader stands again before it could be due. */
  private static final long PAUSE_MILLIS = 50;

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.electorate().awaitLeader(0);
      deployment.handOver(old);
      long elected = deployment.electorate().awaitLeader(old.token()).electedNanos();
      measured.addNanos(elected - Candidates.awaitStop(old));
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
