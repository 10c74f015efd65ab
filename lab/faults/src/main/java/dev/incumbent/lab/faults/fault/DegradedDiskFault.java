package dev.incumbent.lab.faults.fault;

import dev.incumbent.lab.faults.LabCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Makes the Raft leader's disk too slow to renew leases, so that it must hand over its role. */
record DegradedDiskFault() implements DiskFault {
  private static final List<Integer> DELAYS_MILLIS = List.of(1_500, 4_000);

  @Override
  public Optional<Tolerance> tolerance() {
    return Optional.of(new Tolerance(Duration.ofSeconds(3), true));
  }

  @Override
  public Injected inject(LabCluster cluster, Random random) throws InterruptedException {
    int millis = DELAYS_MILLIS.get(random.nextInt(DELAYS_MILLIS.size()));
    return SlowDiskFault.delaySyncs(cluster.raftLeader(), millis, List.of());
  }
}
