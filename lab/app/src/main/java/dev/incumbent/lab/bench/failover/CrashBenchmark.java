package dev.incumbent.lab.bench.failover;

import dev.incumbent.election.Revocation;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.driver.Workload;

/**
 * Crashes the leader's process. Measures from {@code kill -9} to the start of the successor's work.
 *
 * <p>{@code crash} reads the clock before it sends SIGKILL. A new process replaces the dead one
 * three seconds before the next crash. With fast failover, Incumbent sees the connection close; the
 * competitors wait for silence.
 *
 * <p>A crash is noticed only after the kernel has freed the process's memory. On two processors,
 * that took 2.7 ms for a JVM of 38 MiB, and 23 ms for 341 MiB. The coordinator then took 5 ms, and
 * the client 2 ms.
 */
public final class CrashBenchmark implements Workload {
  /** Long enough for the replacement process to campaign, and for the machine to be idle again. */
  private static final long SETTLE_MILLIS = 3_000;

  private final Revocation revocation;

  public CrashBenchmark(Revocation revocation) {
    this.revocation = revocation;
  }

  @Override
  public ComparedSystem incumbent() {
    return new IncumbentSystem(revocation);
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * (system.failoverMillis() + SETTLE_MILLIS);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      Candidates.Leader old = deployment.candidates().awaitLeader(0);
      long killed = deployment.kill(old);
      measured.addNanos(deployment.candidates().awaitLeader(old.token()).electedNanos() - killed);
      deployment.replaceCandidate(old.slot());
      Thread.sleep(SETTLE_MILLIS);
    }
  }
}
