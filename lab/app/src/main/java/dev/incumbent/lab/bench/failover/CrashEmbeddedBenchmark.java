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
 * Crashes of the process that is both the election's leader and the coordinator's: from {@code kill
 * -9} to the new leader's work.
 */
public final class CrashEmbeddedBenchmark implements Workload {
  /** Until everything is quiet again. */
  private static final long SETTLE_MILLIS = 3_000;

  @Override
  public ComparedSystem ours() {
    return new EmbeddedSystem();
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = leadWhereTheCoordinatorLeads(deployment);
      ServerCrash crash = deployment.crashServer(old.seat());
      long elected = deployment.electorate().awaitLeader(old.token()).electedNanos();
      measured.addNanos(elected - crash.beforeNanos());
      deployment.restartServer(old.seat());
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  /** Hands the election on until both are led from one process. */
  private static Candidates.Leader leadWhereTheCoordinatorLeads(Deployment deployment)
      throws InterruptedException {
    Candidates.Leader leader = deployment.electorate().awaitLeader(0);
    while (leader.seat() != deployment.awaitLeadingServer()) {
      handOn(deployment, leader);
      var unused = deployment.electorate().awaitLeader(leader.token());
      Thread.sleep(SETTLE_MILLIS);
      leader = deployment.electorate().awaitLeader(0);
    }
    return leader;
  }

  /** A refusal says that it has moved meanwhile. */
  private static void handOn(Deployment deployment, Candidates.Leader leader)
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
