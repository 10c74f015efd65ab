package dev.incumbent.lab.bench.failover;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.driver.Workload;

/**
 * Planned hand-overs between processes. Measures from the return of the old leader's work, which is
 * when it releases, to the start of the successor's work, which is after it has claimed any fences.
 *
 * <p>{@code handover} runs every 50 ms. A competitor's leader is told to release ({@code resign},
 * {@code LeaderLatch.close}), and campaigns again immediately.
 */
public final class HandoverBenchmark implements Workload {
  /**
   * The wait between hand-overs, which lets the old leader rejoin the election before it is needed.
   */
  private static final long PAUSE_MILLIS = 50;

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * (PAUSE_MILLIS + 20);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.candidates().awaitLeader(0);
      deployment.handOver(old);
      long elected = deployment.candidates().awaitLeader(old.token()).electedNanos();
      measured.addNanos(elected - Candidates.awaitStop(old));
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
