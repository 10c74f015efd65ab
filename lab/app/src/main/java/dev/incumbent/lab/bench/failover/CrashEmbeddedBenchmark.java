package dev.incumbent.lab.bench.failover;

import dev.incumbent.error.RejectedException;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.EmbeddedSystem;
import dev.incumbent.lab.bench.deployment.ServerCrash;
import dev.incumbent.lab.bench.driver.Workload;
import java.util.concurrent.CompletionException;

/**
 * Crashes the process that is both the election's leader and the Raft leader. Measures from {@code
 * kill -9} to the start of the successor's work.
 */
public final class CrashEmbeddedBenchmark implements Workload {
  /** Long enough for the machine to be idle again. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public ComparedSystem incumbent() {
    return new EmbeddedSystem();
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    // A run needs one hand-over on average, and a restart.
    return runs * (2 * SETTLE_MILLIS + 2_000);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = colocateWithRaftLeader(deployment);
      ServerCrash crash = deployment.crashServer(old.slot());
      long elected = deployment.candidates().awaitLeader(old.token()).electedNanos();
      measured.addNanos(elected - crash.beforeNanos());
      deployment.restartServer(old.slot());
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  /** Hands the election over until its leader is in the Raft leader's process. */
  private static Candidates.Leader colocateWithRaftLeader(Deployment deployment)
      throws InterruptedException {
    Candidates.Leader leader = deployment.candidates().awaitLeader(0);
    while (leader.slot() != deployment.awaitLeadingServer()) {
      tryHandOver(deployment, leader);
      var _ = deployment.candidates().awaitLeader(leader.token());
      Thread.sleep(SETTLE_MILLIS);
      leader = deployment.candidates().awaitLeader(0);
    }
    return leader;
  }

  /** Ignores a rejection, which means that the leadership has already moved. */
  private static void tryHandOver(Deployment deployment, Candidates.Leader leader)
      throws InterruptedException {
    try {
      deployment.handOver(leader);
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof RejectedException)) {
        throw e;
      }
    }
  }
}
