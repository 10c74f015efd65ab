package dev.incumbent.lab.bench.failover;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.RetriedRequest;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.driver.Workload;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.util.Optional;

/**
 * Crashes a leader that keeps the election for its whole lease. Measures from the lease's expiry to
 * the start of the successor's work.
 *
 * <p>After the crash, the benchmark polls the coordinator's leader, which times the lease, for the
 * remaining time. Each response gives a lower bound for the expiry, and the largest is used. It is
 * early by less than one request's duration plus a millisecond, so the result is too long by at
 * most that, and never too short.
 */
public final class CrashAfterLeaseBenchmark implements Workload {
  /** Long enough for the replacement process to campaign, and for the machine to be idle again. */
  private static final long SETTLE_MILLIS = 3_000;

  private static final long POLL_MILLIS = 250;

  @Override
  public ComparedSystem incumbent() {
    return new IncumbentSystem(Revocation.AFTER_LEASE);
  }

  @Override
  public long estimateMillis(ComparedSystem system, int runs) {
    return runs * (LeaseTimings.defaults().ttl().toMillis() + SETTLE_MILLIS);
  }

  @Override
  public void run(Deployment deployment, int times, Figure measured) throws InterruptedException {
    try (Coordinator coordinator =
        Coordinators.connect(deployment.endpoints(), ClientConfig.of("bench-lease"))) {
      for (int i = 0; i < times; i++) {
        Candidates.Leader old = deployment.candidates().awaitLeader(0);
        var _ = deployment.kill(old);
        long end = awaitLeaseEnd(coordinator.elections(), deployment.candidates(), old.token());
        measured.addNanos(deployment.candidates().awaitLeader(old.token()).electedNanos() - end);
        deployment.replaceCandidate(old.slot());
        Thread.sleep(SETTLE_MILLIS);
      }
    }
  }

  /**
   * Polls until a successor leads, and returns the earliest time at which the lease can have
   * expired.
   */
  private static long awaitLeaseEnd(Elections elections, Candidates candidates, long token)
      throws InterruptedException {
    Optional<Long> end = Optional.empty();
    while (candidates.findLeader(token).isEmpty()) {
      long sentNanos = System.nanoTime();
      Optional<Long> remainingMillis =
          RetriedRequest.await(
                  () -> elections.find(BenchCandidate.ELECTION, Freshness.LINEARIZABLE))
              .value()
              .filter(listed -> isHeldWith(token, listed))
              .map(Elections.Listed::leaseLeftMillis);
      if (remainingMillis.isPresent()) {
        long earliest = sentNanos + remainingMillis.get() * 1_000_000;
        end = Optional.of(end.map(known -> Math.max(known, earliest)).orElse(earliest));
      }
      Thread.sleep(POLL_MILLIS);
    }
    return end.orElseThrow(() ->
        new IllegalStateException("token " + token + " ended before its lease was asked for"));
  }

  private static boolean isHeldWith(long token, Elections.Listed listed) {
    return listed.view().holder().map(holder -> holder.token().value() == token).orElse(false)
        && listed.leaseLeftMillis() >= 0;
  }
}
